#include "log/new_log.hpp"

#include <sys/random.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "base/assert.hpp"
#include "log/volume.hpp"

namespace whitewater::log {
namespace {

using base::ExitCode;
using base::FatalError;

[[noreturn]] void fail_to_write(const std::string& path, int error) {
  throw FatalError(ExitCode::disk,
                   "cannot write " + path + ": " + std::strerror(error) + ". " + next_step(error, path));
}

void carry_out(LogPlanner& planner, SegmentFiles& files) {
  PlannerOutput output;
  for (planner.take_output(output); !output.writes.empty() || output.grow; planner.take_output(output)) {
    for (const WriteOp& op : output.writes) {
      const auto written = ::pwrite(files.fd(op.slot), op.bytes.data(), op.bytes.size(), op.offset_bytes);
      if (written != static_cast<ssize_t>(op.bytes.size()))
        fail_to_write(files.path(op.slot), written < 0 ? errno : ENOSPC);
      planner.on_write_done(op.id);
    }
    if (!output.grow) continue;
    files.complete(*output.grow + 1);
    planner.on_segment_added(*output.grow);
  }
}

}  // namespace

std::uint64_t new_log_id() {
  std::uint64_t id = 0;
  while (id == 0) {
    if (::getrandom(&id, sizeof id, 0) != sizeof id) throw FatalError(ExitCode::failure, "getrandom gives no bytes");
  }
  return id;
}

void write_new_log(const LogOptions& options, const core::HardState& hard_state, TermRun base,
                   const std::deque<core::Entry>& entries) {
  WW_ASSERT(entries.empty() || entries.front().index == base.first.next());
  auto files = SegmentFiles::open(options.dir, options.segment_bytes, options.direct_io);
  WW_ASSERT(files.slot_count() == 0);
  files.complete(2);
  PlannerLimits limits;
  limits.segment_bytes = files.segment_bytes();
  limits.segments_max = segment_files_max;
  limits.free_segments_min = 1;
  BufferPool pool(limits.writes_in_flight_max + 2, limits.group_bytes_max);
  LogPlanner planner({options.cluster, options.node, new_log_id()}, std::max(options.incarnation, Incarnation(1)),
                     limits, RecoveredLog{}, files.slot_count(), pool);

  LogAppend append{1, hard_state, {entries.begin(), entries.end()}, std::nullopt};
  if (!base.first.is_zero()) append.reset = LogReset{base.first.next(), base.term};
  const auto is_too_large = [&](const core::Entry& entry) {
    return entry.payload.size_bytes() > planner.entry_payload_bytes_max();
  };
  if (std::any_of(entries.begin(), entries.end(), is_too_large)) {
    throw FatalError(ExitCode::usage,
                     "an entry is too large for the segments of " + options.dir + ". Raise log_segment_bytes");
  }
  planner.on_append(std::move(append));
  carry_out(planner, files);
  if (planner.durable_token() == 0) fail_to_write(options.dir, EFBIG);
  planner.seal();
  carry_out(planner, files);
  for (Slot slot = 0; slot < files.slot_count(); ++slot) {
    if (::fsync(files.fd(slot)) != 0) fail_to_write(files.path(slot), errno);
  }
}

}  // namespace whitewater::log
