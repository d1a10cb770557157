// This file opens a RaftLog: it opens the segment files, runs recovery and chooses the write strategy.
#include <sys/eventfd.h>

#include <algorithm>
#include <cstring>

#include "base/advice.hpp"
#include "base/assert.hpp"
#include "log/data_dir.hpp"
#include "log/new_log.hpp"
#include "log/probe.hpp"
#include "log/raft_log.hpp"
#include "log/spare_damage.hpp"
#include "log/thread_executor.hpp"
#include "log/uring_executor.hpp"
#include "log/volume.hpp"

namespace whitewater::log {
namespace {

constexpr std::uint32_t probe_blocks = 64;

using base::ExitCode;
using base::FatalError;

std::string sentence_of(const RecoveryRefusal& refusal, const SegmentFiles& files) {
  const bool is_of_one_file = refusal.kind == RefusalKind::corrupt || refusal.kind == RefusalKind::unreadable;
  return describe(refusal) + " (in " + (is_of_one_file ? files.path(refusal.slot) : files.dir()) + ")";
}

[[noreturn]] void refuse(const RecoveryRefusal& refusal, const SegmentFiles& files) {
  const std::string what = sentence_of(refusal, files);
  switch (refusal.kind) {
    case RefusalKind::newer_format:
      throw FatalError(ExitCode::newer_format, what + ". Start the newer version again");
    case RefusalKind::other_member:
    case RefusalKind::other_cluster:
      throw FatalError(ExitCode::data_directory, what + ". Mount this member's own volume");
    case RefusalKind::unreadable:
    case RefusalKind::corrupt:
      break;
  }
  // If a segment file is missing or unusable, report that file, because it is the root cause of the failed recovery.
  if (!files.flaws().empty()) {
    const auto named = std::find_if(files.flaws().begin(), files.flaws().end(),
                                    [&](const FileFlaw& flaw) { return flaw.slot == refusal.slot; });
    const FileFlaw& flaw = named != files.flaws().end() ? *named : files.flaws().front();
    if (flaw.is_unreadable) throw LogDamage(ExitCode::disk, flaw.sentence, "Check the disk");
    throw LogDamage(ExitCode::corrupt, flaw.sentence, base::replace_disk_advice);
  }
  if (refusal.kind == RefusalKind::unreadable) throw LogDamage(ExitCode::disk, what, "Check the disk");
  throw LogDamage(ExitCode::corrupt, what, std::string("Nothing was changed. ") + base::replace_disk_advice);
}

PlannerLimits limits_of(const LogOptions& options, const SegmentFiles& files) {
  PlannerLimits limits;
  limits.segment_bytes = files.segment_bytes();
  // Limit the log to half of the volume, and leave the rest to the store. This matters because segment files within the
  // budget are reused and never deleted.
  const std::uint64_t budget_bytes = std::min(options.budget_bytes, volume_space(options.dir).total_bytes / 2);
  const std::uint64_t segments = budget_bytes / files.segment_bytes();
  limits.segments_max = static_cast<std::uint32_t>(std::clamp<std::uint64_t>(segments, 2, segment_files_max));
  return limits;
}

// Wraps the segment files and periodically logs the progress of recovery, because operators tend to delete a pod that
// seems to hang.
class TellingImage final : public LogImage {
 public:
  TellingImage(LogImage& files, base::LogSink& sink) : files_(files), sink_(sink) {}
  [[nodiscard]] Slot slot_count() const override { return files_.slot_count(); }
  [[nodiscard]] std::uint32_t segment_bytes() const override { return files_.segment_bytes(); }
  [[nodiscard]] base::Result<std::string_view> read(Slot slot, std::uint32_t offset_bytes,
                                                    std::uint32_t size_bytes) override {
    const auto now = std::chrono::steady_clock::now();
    if (now >= next_) {
      next_ = now + telling_interval;
      const std::uint64_t files_bytes = std::uint64_t{slot_count()} * segment_bytes();
      sink_.info("log", "still reading the log", {{"read_mib", read_bytes_ >> 20}, {"at_most_mib", files_bytes >> 20}});
    }
    read_bytes_ += size_bytes;
    return files_.read(slot, offset_bytes, size_bytes);
  }

 private:
  static constexpr std::chrono::seconds telling_interval{5};
  LogImage& files_;
  base::LogSink& sink_;
  std::chrono::steady_clock::time_point next_ = std::chrono::steady_clock::now() + telling_interval;
  std::uint64_t read_bytes_ = 0;
};

// Runs recovery without changing any file. Throws if the log cannot be recovered, so the returned result always holds a
// RecoveredLog.
SpareRecovery recover_files(SegmentFiles& files, const LogOptions& options, base::LogSink& sink) {
  std::vector<Slot> lost;
  for (const FileFlaw& flaw : files.flaws()) lost.push_back(flaw.slot);
  TellingImage image(files, sink);
  SpareRecovery found = recover_without_spares(
      image, {options.node, options.cluster, options.keep_from, options.keep_bytes_max}, std::move(lost));
  files.drop_read_buffer();
  if (const auto* refusal = std::get_if<RecoveryRefusal>(&found.result)) refuse(*refusal, files);
  if (std::get<RecoveredLog>(found.result).is_fresh && options.must_exist) {
    throw LogDamage(ExitCode::corrupt,
                    "the identity record says that this member has a log, and " + options.dir + " is empty",
                    std::string("Mount the right volume, if there is one. ") + base::replace_disk_advice);
  }
  return found;
}

}  // namespace

OpenedLog RaftLog::open(const LogOptions& options, base::LogSink& sink) {
  WW_ASSERT(!options.node.is_zero());
  if (options.segment_bytes < log_segment_bytes_min || options.segment_bytes > segment_bytes_max ||
      options.segment_bytes % block_bytes != 0) {
    throw FatalError(ExitCode::usage, "the log's segment size must be a multiple of 4096 from 4 MiB to 1 GiB");
  }
  const auto started = std::chrono::steady_clock::now();
  auto files = SegmentFiles::open(options.dir, options.segment_bytes, options.direct_io);
  SpareRecovery found = recover_files(files, options, sink);
  OpenedLog opened{nullptr, std::move(std::get<RecoveredLog>(found.result)), {}};
  RecoveredLog& recovered = opened.recovered;
  files.complete(std::max(options.initial_segments, 2U));
  std::vector<Slot> to_remake;
  if (!found.damaged.empty()) {
    opened.mended =
        files.flaws().empty() ? sentence_of(found.first_refusal.value(), files) : files.flaws().front().sentence;
    sink.warn("log", opened.mended + ". The log needs nothing of that file and makes it anew. Check the disk",
              {{"files", found.damaged.size()}});
    std::copy_if(found.damaged.begin(), found.damaged.end(), std::back_inserter(to_remake),
                 [&](Slot slot) { return !files.remake(slot); });
    // `to_remake` lists the damaged segment files that could not be recreated just now. An existing log can retry in
    // the background, but a new log needs its first file immediately.
    if (recovered.is_fresh && !to_remake.empty()) {
      throw FatalError(ExitCode::data_directory,
                       "cannot make " + files.path(to_remake.front()) + " anew. Free space on the volume");
    }
  }
  const std::uint64_t log_id = recovered.is_fresh ? new_log_id() : recovered.log_id;
  const Incarnation incarnation = std::max(options.incarnation, recovered.next_incarnation);
  UniqueFd completion_fd(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK));
  if (!completion_fd.is_open()) throw FatalError(ExitCode::failure, std::string("no eventfd: ") + std::strerror(errno));

  opened.log.reset(
      new RaftLog(options, sink, std::move(completion_fd), std::move(files), recovered, incarnation, log_id));
  // These files could not be recreated because the volume is full. Mark them as damaged, so that the SegmentGrower
  // retries.
  for (const Slot slot : to_remake) opened.log->planner_.on_segment_damaged(slot);
  opened.log->choose_strategy(options, recovered);
  opened.log->run_planner();
  const auto took = std::chrono::steady_clock::now() - started;
  sink.info("log", recovered.is_fresh ? "a new log was made" : "the log was recovered",
            {{"first_index", recovered.first_index.value},
             {"last_index", recovered.last_index.value},
             {"term", recovered.hard_state.term.value},
             {"batches", recovered.batches},
             {"torn_bytes", recovered.torn_bytes},
             {"scanned_bytes", recovered.scanned_bytes},
             {"strategy", describe(opened.log->executor_->strategy())},
             {"reason", opened.log->stats_.reason},
             {"took_us", static_cast<std::uint64_t>(std::chrono::duration_cast<base::microseconds>(took).count())}});
  return opened;
}

RaftLog::RaftLog(const LogOptions& options, base::LogSink& sink, UniqueFd completion_fd, SegmentFiles files,
                 const RecoveredLog& log, Incarnation incarnation, std::uint64_t log_id)
    : sink_(sink),
      completion_fd_(std::move(completion_fd)),
      files_(std::move(files)),
      log_id_(log_id),
      pool_(limits_of(options, files_).writes_in_flight_max + 2, limits_of(options, files_).group_bytes_max),
      planner_({options.cluster, options.node, log_id}, incarnation, limits_of(options, files_), log,
               files_.slot_count(), pool_),
      uring_options_(options.uring),
      grower_(files_.dir(), files_.segment_bytes(), files_.direct_io(), completion_fd_.get()),
      seal_after_(options.seal_after),
      growth_retry_interval_(options.growth_retry_interval) {
  stats_.torn_bytes = log.torn_bytes;
  planner_.on_room_to_grow(room_to_grow(files_.dir(), files_.segment_bytes()));
  needs_space_ = needs_space_to_overwrite(files_.dir());
  if (needs_space_) watch_volume();
}

std::unique_ptr<LogExecutor> RaftLog::make_executor(Strategy strategy, std::string& refusal) {
  ExecutorSetup setup;
  setup.files = files_.fds();
  setup.files_max = segment_files_max;
  setup.completion_fd = completion_fd_.get();
  if (strategy != Strategy::uring) return std::make_unique<ThreadExecutor>(setup, strategy);
  auto made = make_uring_executor(setup, uring_options_);
  if (made.has_value()) return std::move(*made);
  refusal = describe_uring_refusal(made.error().value());
  return nullptr;
}

void RaftLog::start_executor(Strategy strategy) {
  std::string refusal;
  executor_ = make_executor(strategy, refusal);
  WW_ASSERT(executor_ != nullptr);
}

// Chooses between io_uring, writer threads and buffered writes. The first two are measured, because the faster one
// depends on the device. io_uring normally needs the least CPU. But on a device with a write cache and no FUA (force
// unit access), the kernel passes each DSYNC write to a worker thread, and io_uring loses that advantage.
void RaftLog::choose_strategy(const LogOptions& options, const RecoveredLog& log) {
  std::string refusal;
  if (!options.direct_io || options.strategy == Strategy::buffered) {
    stats_.reason = options.strategy == Strategy::buffered ? "asked for" : "the file system has no O_DIRECT";
    return start_executor(Strategy::buffered);
  }
  if (options.strategy == Strategy::thread) {
    stats_.reason = "asked for";
    return start_executor(Strategy::thread);
  }
  executor_ = make_executor(Strategy::uring, refusal);
  if (options.strategy == Strategy::uring) {
    if (!executor_) throw FatalError(ExitCode::usage, refusal + ". Use --log-strategy auto or thread");
    stats_.reason = "asked for";
    return;
  }
  if (!executor_) {
    stats_.reason = refusal;
    return start_executor(Strategy::thread);
  }
  const auto spare = spare_slot(log);
  if (!options.probe || !spare) {
    stats_.reason = options.probe ? "not probed: every segment is in use" : "not probed";
    return strategy_fsm_.on_start({});
  }
  auto thread_executor = make_executor(Strategy::thread, refusal);
  if (!probe_strategies(*thread_executor, *spare)) {
    stats_.reason = "not probed: a free segment is damaged";
    return strategy_fsm_.on_start({});
  }
  const auto uring = stats_.probe_uring_p50;
  const auto thread = stats_.probe_thread_p50;
  stats_.reason = "probe: uring " + describe_median(uring) + ", thread " + describe_median(thread);
  // Start with io_uring even if the startup measurement favoured writer threads. That measurement is unreliable when
  // several members start at once. In that case pass a baseline of zero, which makes StrategyFsm quicker to try threads
  // later.
  const bool is_doubtful = uring.count() == 0 || (thread.count() != 0 && is_clearly_faster(thread, uring));
  strategy_fsm_.on_start(is_doubtful ? base::Duration(0) : uring);
}

bool RaftLog::probe_strategies(LogExecutor& thread_executor, Slot spare) {
  const std::uint32_t offset = files_.segment_bytes() - probe_blocks * block_bytes;
  const auto content = files_.read(spare, offset, probe_blocks * block_bytes);
  if (!content) {
    note_damage(spare, {std::nullopt, files_.path(spare) + " cannot be read: " + content.error().message()});
    return false;
  }
  Buffer block = pool_.acquire(block_bytes);
  const auto check = [this](const ProbeResult& result) {
    if (result.error == 0) return result.p50;
    throw FatalError(ExitCode::disk, std::string("a trial write to the log failed: ") + std::strerror(result.error) +
                                         ". " + next_step(result.error, files_.dir()));
  };
  stats_.probe_uring_p50 = check(probe_writes(*executor_, completion_fd_.get(), block, spare, offset, *content));
  stats_.probe_thread_p50 = check(probe_writes(thread_executor, completion_fd_.get(), block, spare, offset, *content));
  pool_.release(std::move(block));
  files_.drop_read_buffer();
  return true;
}

// Returns an undamaged segment file that holds no live entries, or nullopt if there is none.
std::optional<Slot> RaftLog::spare_slot(const RecoveredLog& log) const {
  for (Slot slot = files_.slot_count(); slot-- > 0;) {
    const bool is_live =
        std::any_of(log.live.begin(), log.live.end(), [slot](const auto& s) { return s.slot == slot; });
    if (!is_live && !planner_.is_damaged(slot)) return slot;
  }
  return std::nullopt;
}

}  // namespace whitewater::log
