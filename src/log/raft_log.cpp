// This file implements RaftLog's normal operation: appends, reads and completions. raft_log_open.cpp opens the log and
// chooses the write strategy, and raft_log_damage.cpp handles damaged files.
#include "log/raft_log.hpp"

#include <poll.h>
#include <sys/eventfd.h>
#include <time.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <exception>
#include <utility>

#include "base/advice.hpp"
#include "base/assert.hpp"
#include "log/thread_executor.hpp"
#include "log/volume.hpp"

namespace whitewater::log {
namespace {

constexpr base::Duration seal_wait_max = base::seconds(2);
constexpr int seal_poll_ms = 10;

base::Duration now() {
  timespec t{};
  ::clock_gettime(CLOCK_MONOTONIC, &t);
  return base::seconds(t.tv_sec) + base::Duration(t.tv_nsec);
}

}  // namespace

// Destroys the executors first, so that their writes finish before the buffers are freed and the files are closed.
RaftLog::~RaftLog() {
  if (executor_ && failure_.empty() && std::uncaught_exceptions() == 0) seal_and_wait();
  draining_executor_.reset();
  executor_.reset();
}

// Finishes the pending writes and then seals the log with an empty batch that records that they are durable. It calls
// neither the log sink nor the latency observer, because their owners may already be destroyed. On any failure it
// leaves the log unsealed, just as a crash would.
void RaftLog::seal_and_wait() noexcept {
  const base::Duration deadline = now() + seal_wait_max;
  while (now() < deadline) {
    if (!is_volume_short_) planner_.seal();
    planner_.take_output(output_);
    for (const WriteOp& op : output_.writes) {
      timings_.push_back({op.id, now(), static_cast<std::uint32_t>(op.bytes.size()), false});
      executor_->submit(op);
    }
    if (timings_.empty()) return;
    pollfd wait{completion_fd_.get(), POLLIN, 0};
    (void)::poll(&wait, 1, seal_poll_ms);
    reap();
    for (const Completion& completion : completions_) {
      if (completion.is_read) continue;
      const auto is_whole = [&](const WriteTiming& t) {
        return t.op_id == completion.id && t.bytes == completion.result;
      };
      if (std::erase_if(timings_, is_whole) == 0) return;
      planner_.on_write_done(completion.id);
    }
  }
}

void RaftLog::check_not_failed() const {
  if (!failure_.empty()) throw base::FatalError(base::ExitCode::disk, failure_);
}

void RaftLog::fail(const std::string& what, int error) {
  failure_ = what + (error != 0 ? std::string(": ") + std::strerror(error) : "") + ". " +
             next_step(error, files_.dir()) + "; the process ends, since a failed write is never tried again";
  throw base::FatalError(base::ExitCode::disk, failure_);
}

void RaftLog::check_room_for(std::size_t payload_bytes) const {
  if (payload_bytes <= planner_.entry_payload_bytes_max()) return;
  throw base::FatalError(base::ExitCode::usage,
                         "the log in " + files_.dir() + " was made with log_segment_bytes of " +
                             std::to_string(files_.segment_bytes() >> 20) +
                             "MiB, too small for the requests that max_request_bytes allows. Lower that. "
                             "Segments of 16MiB need a new log. " +
                             base::replace_disk_advice);
}

void RaftLog::append(LogAppend append) {
  check_not_failed();
  for (const core::Entry& entry : append.entries) check_room_for(entry.payload.size_bytes());
  appended_at_ = now();
  planner_.on_append(std::move(append));
  run_planner();
}

void RaftLog::release(Index upto) {
  check_not_failed();
  planner_.on_release(upto);
  run_planner();
}

bool RaftLog::is_growth_due() const { return growth_retry_at_.count() != 0 && now() >= growth_retry_at_; }

void RaftLog::look_for_space() {
  check_not_failed();
  executor_->submit_again();
  if (draining_executor_) draining_executor_->submit_again();
  if (needs_space_) watch_volume();
  planner_.on_room_left(room_to_grow(files_.dir(), files_.segment_bytes()));
  if (!is_volume_short_ && now() - appended_at_ >= seal_after_) planner_.seal();
  run_planner();
  maybe_shrink();
}

void RaftLog::allow_overflow(std::uint64_t bytes) {
  check_not_failed();
  const std::uint64_t segments = std::min<std::uint64_t>(bytes / files_.segment_bytes(), segment_files_max);
  planner_.allow_overflow(static_cast<std::uint32_t>(segments));
  run_planner();
}

void RaftLog::maybe_shrink() {
  const Slot count = planner_.slots();
  if (read_in_flight_ || draining_executor_ || !planner_.maybe_shrink()) return;
  const Slot kept = planner_.slots();
  for (Slot slot = kept; slot < count; ++slot) executor_->set_file(slot, -1);
  files_.close_from(kept);
  grower_.request_removal(kept, count);
  sink_.info("log", "the log is within its budget again, and gives the rest of its space back",
             {{"freed_mib", std::uint64_t{count - kept} * files_.segment_bytes() >> 20U}});
}

// Checks the free space on a copy-on-write file system. There even an overwrite needs new space, so on a full volume a
// write would fail and stop the process. The log therefore rejects client commands earlier, while there is still room
// for terms, votes and no-op entries.
void RaftLog::watch_volume() {
  const VolumeSpace volume = volume_space(files_.dir());
  // `reserve_bytes` is the disk space that should always stay free. The log refuses entries when less than 4/16 of that
  // amount is left. Report no room to the leader already at 5/16, so that entries in flight still fit.
  volume_room_bytes_ = volume.free_bytes - std::min(volume.free_bytes, volume.reserve_bytes / 16 * 5);
  const bool is_short = volume.is_for_upkeep_only();
  if (std::exchange(is_volume_short_, is_short) == is_short) return;
  if (is_short) {
    sink_.warn("log",
               "the volume is full, and its file system needs space even to overwrite the log: every write of a client "
               "is refused, reads go on. Free space, or delete old snapshots of the volume",
               {{"free_mib", volume.free_bytes >> 20}, {"path", files_.dir()}});
  } else {
    sink_.info("log", "the log takes writes again: the volume has space", {{"free_mib", volume.free_bytes >> 20}});
  }
}

void RaftLog::run_planner() {
  if (is_growth_due()) {
    growth_retry_at_ = base::Duration{0};
    planner_.on_growth_retry();
  }
  planner_.take_output(output_);
  for (const auto& op : output_.writes) {
    // Write latencies decide between io_uring and writer threads. A write is a valid sample for that only if no other
    // write overlapped with it.
    const bool is_alone = timings_.empty() && !planner_.is_growing();
    for (auto& timing : timings_) timing.was_alone = false;
    timings_.push_back({op.id, now(), static_cast<std::uint32_t>(op.bytes.size()), is_alone});
    executor_->submit(op);
  }
  if (!output_.grow) return;
  for (auto& timing : timings_) timing.was_alone = false;
  grower_.request(*output_.grow, *output_.grow < planner_.slots());
}

void RaftLog::reap() {
  eventfd_t count = 0;
  (void)::eventfd_read(completion_fd_.get(), &count);
  completions_.clear();
  executor_->reap(completions_);
  if (draining_executor_) {
    draining_executor_->reap(completions_);
    if (draining_executor_->in_flight() == 0) draining_executor_.reset();
  }
}

void RaftLog::poll(LogEvents& events) {
  events.reads.clear();
  check_not_failed();
  reap();
  for (const auto& completion : completions_) {
    if (completion.is_read) {
      on_read_completion(completion, events);
    } else {
      on_write_completion(completion);
    }
  }
  collect_new_segments();
  run_planner();
  for (auto& read : early_reads_) events.reads.push_back(std::move(read));
  early_reads_.clear();
  events.durable_token = planner_.durable_token();
}

// A short write is fatal like any other write error, because the state of the disk is unknown and a batch is never
// written twice.
void RaftLog::on_write_completion(const Completion& completion) {
  const auto timing =
      std::find_if(timings_.begin(), timings_.end(), [&](const WriteTiming& t) { return t.op_id == completion.id; });
  WW_ASSERT_MSG(timing != timings_.end(), "a completion of no write");
  if (completion.result < 0) {
    fail("a write to the log failed", static_cast<int>(-completion.result));
  }
  if (completion.result != timing->bytes) {
    fail("a write to the log ended after " + std::to_string(completion.result) + " of " +
             std::to_string(timing->bytes) + " bytes",
         0);
  }
  const base::Duration at = now();
  const base::Duration latency = at - timing->started;
  ++stats_.writes;
  stats_.written_bytes += timing->bytes;
  // Use only single-block writes to decide whether io_uring has become slow. The baseline was measured at startup with
  // single blocks, and a larger write always takes longer.
  const bool is_sample = timing->was_alone && timing->bytes == block_bytes;
  timings_.erase(timing);
  planner_.on_write_done(completion.id);
  if (write_observer_) write_observer_(latency);
  if (draining_executor_) return;
  const auto strategy =
      is_sample ? strategy_fsm_.on_sample(base::Instant{at}, latency) : strategy_fsm_.on_other_write();
  if (strategy) switch_strategy(*strategy);
}

// The old executor is kept until its writes have finished. The planner accepts completions from both executors, in any
// order.
void RaftLog::switch_strategy(Strategy strategy) {
  std::string refusal;
  std::unique_ptr<LogExecutor> next = make_executor(strategy, refusal);
  if (!next) {
    strategy_fsm_ = {};
    stats_.reason = refusal;
    return;
  }
  draining_executor_ = std::exchange(executor_, std::move(next));
  if (!strategy_fsm_.is_settled()) return;
  ++stats_.strategy_switches;
  stats_.reason = "io_uring writes degraded to a median of " + describe_median(strategy_fsm_.uring_p50()) +
                  ", and threads took " + describe_median(strategy_fsm_.thread_p50());
  sink_.warn("log", "log writes switch from io_uring to threads: " + stats_.reason,
             {{"probe_p50_us", static_cast<std::uint64_t>(stats_.probe_uring_p50.count() / 1000)}});
}

void RaftLog::collect_new_segments() {
  std::vector<GrownSegment> grown;
  grower_.take_results(grown);
  for (auto& segment : grown) {
    if (segment.error != 0) {
      const std::string what =
          planner_.is_damaged(segment.slot) ? "the log cannot replace a damaged file: " : "the log cannot grow: ";
      sink_.warn("log",
                 what + std::strerror(segment.error) +
                     "; it goes on with what it has. Free space on the volume, or lower the log's budget",
                 {{"segments", planner_.slots()}});
      growth_retry_at_ = now() + growth_retry_interval_;
      planner_.on_segment_add_failed(segment.slot);
      continue;
    }
    adopt(segment.slot, std::move(segment.file));
    planner_.on_room_to_grow(segment.room_to_grow);
    planner_.on_segment_added(segment.slot);
  }
}

void RaftLog::read(Index first, std::size_t max_bytes, std::uint64_t request_id) {
  check_not_failed();
  reads_.push_back({first, max_bytes, request_id, 0, {}});
  if (read_in_flight_) return;
  start_next_read(early_reads_);
  if (!early_reads_.empty()) (void)::eventfd_write(completion_fd_.get(), 1);
}

// Only one read is in flight at a time, so that a follower that lags far behind cannot take disk bandwidth from the
// writes.
void RaftLog::start_next_read(std::vector<FinishedRead>& finished) {
  WW_ASSERT(!read_in_flight_);
  while (!reads_.empty()) {
    const ReadRequest& request = reads_.front();
    const Index next = request.first + request.entries.size();
    const bool is_enough = !request.entries.empty() && request.taken_bytes >= request.max_bytes;
    const auto ref = is_enough ? std::nullopt : planner_.locate(next);
    if (!ref) {
      finish_read(finished);
      continue;
    }
    reading_ = *ref;
    read_buffer_ = allocate_aligned(ref->length_bytes);
    read_in_flight_ = true;
    executor_->submit(ReadOp{request.request_id, ref->slot, ref->offset_bytes, ref->length_bytes, read_buffer_.get()});
    return;
  }
}

void RaftLog::finish_read(std::vector<FinishedRead>& finished) {
  ReadRequest request = std::move(reads_.front());
  reads_.pop_front();
  ++stats_.reads;
  finished.push_back({request.request_id, request.entries.empty(), std::move(request.entries)});
}

void RaftLog::on_read_completion(const Completion& completion, LogEvents& events) {
  WW_ASSERT(read_in_flight_);
  WW_ASSERT(!reads_.empty());
  read_in_flight_ = false;
  replaced_files_.clear();
  const int error = completion.result < 0 ? static_cast<int>(-completion.result) : 0;
  if (error != 0 && !is_damage_error(error)) fail("a read from the log failed", error);
  ReadRequest& request = reads_.front();
  const Index next = request.first + request.entries.size();
  // Locate the entry again. During the read it may have been released or truncated, and its segment reused. In that
  // case the bytes that were read are useless.
  const auto ref = planner_.locate(next);
  if (!ref || ref->sequence != reading_.sequence) {
    start_next_read(events.reads);
    return;
  }
  const std::shared_ptr<const void> owner(read_buffer_.release(),
                                          [](const void* p) { std::free(const_cast<void*>(p)); });
  const std::string_view batch(static_cast<const char*>(owner.get()),
                               error != 0 ? 0 : static_cast<std::size_t>(completion.result));
  auto entries = read_entries(*ref, log_id_, next, owner, batch);
  if (entries.has_error() || entries->empty()) {
    const std::string why = error != 0 ? std::string(": ") + std::strerror(error) : "";
    note_damage(ref->slot, {ByteRange{ref->offset_bytes, ref->offset_bytes + ref->length_bytes},
                            files_.path(ref->slot) + ", offset " + std::to_string(ref->offset_bytes) +
                                ": a batch that was acknowledged does not read back" + why});
    finish_read(events.reads);
    start_next_read(events.reads);
    return;
  }
  for (auto& entry : *entries) {
    const std::size_t bytes = record_bytes(entry);
    if (!request.entries.empty() && request.taken_bytes + bytes > request.max_bytes) {
      request.taken_bytes = request.max_bytes;
      break;
    }
    request.taken_bytes += bytes;
    request.entries.push_back(std::move(entry));
  }
  start_next_read(events.reads);
}

LogStats RaftLog::stats() const {
  LogStats stats = stats_;
  stats.strategy = executor_->strategy();
  stats.batches = planner_.batches_written();
  stats.segments = planner_.slots();
  stats.segments_max = planner_.slots_max();
  stats.segments_free = static_cast<std::uint32_t>(planner_.free_slots());
  stats.available_bytes = planner_.available_bytes();
  stats.is_full = planner_.is_full();
  stats.damaged_upto = planner_.damaged_upto();
  stats.damaged_segments = static_cast<std::uint32_t>(planner_.damaged_segments());
  if (!timings_.empty()) stats.oldest_write_age = now() - timings_.front().started;
  return stats;
}

}  // namespace whitewater::log
