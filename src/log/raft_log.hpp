// RaftLog is the durable Raft log that the server uses. It owns the segment files, the planner, the executor and the
// helper thread that creates segment files. All calls come from the replica's thread, which waits for `completion_fd`
// and then calls `poll`. RaftLog makes no Raft decisions and keeps no entries in memory once they are written.
//
// A failed write is never retried: it throws a FatalError, and nothing is reported as durable afterwards. Damage that a
// read or the scrub finds is not fatal. The damaged file is recreated once the owner has released its entries.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "base/log_line.hpp"
#include "base/time.hpp"
#include "log/executor.hpp"
#include "log/planner.hpp"
#include "log/recovery.hpp"
#include "log/segment_file_check.hpp"
#include "log/segment_files.hpp"
#include "log/segment_grower.hpp"
#include "log/strategy_fsm.hpp"
#include "log/uring_executor.hpp"

namespace whitewater::log {

struct LogOptions {
  std::string dir;  // The log's directory, which holds only segment files. It is created if it is missing.
  std::uint32_t segment_bytes = 16U << 20;
  // The number of segment files that the first start creates and zero-fills before it continues.
  std::uint32_t initial_segments = 2;
  std::uint64_t budget_bytes = 4ULL << 30;
  Strategy strategy = Strategy::automatic;
  bool direct_io = true;  // Whether the file system supports O_DIRECT. If not, the log uses the `buffered` strategy.
  // Whether to measure the write strategies at startup. If false, the log uses the first one that works.
  bool probe = true;
  // How long to wait before retrying after a segment file could not be created.
  base::Duration growth_retry_interval = base::seconds(10);
  // After this long without an append, the log writes an empty batch that records that the last write is durable.
  base::Duration seal_after = base::seconds(1);
  NodeId node;
  ClusterId cluster;        // The cluster's id, or zero until it is known (see RaftLog::set_cluster).
  Incarnation incarnation;  // The start counter of this process, taken from the identity record.
  // Whether the member is known to have a log. If so, an empty log counts as damage instead of a first start.
  bool must_exist = false;
  // The index of the first recovered entry that RaftLog::open() should load into memory. `keep_bytes_max` limits how
  // much is loaded.
  Index keep_from;
  // The size limit for the recovered entries that are returned in memory. The newest entries are kept.
  std::size_t keep_bytes_max = 64U << 20;
  UringOptions uring;  // The options for Strategy::uring.
};

// The smallest segment size that RaftLog accepts. It is enough for any entry of ordinary size.
inline constexpr std::uint32_t log_segment_bytes_min = 4U << 20;

// Thrown if the log cannot be opened because data that it needs is damaged or missing. salvage.hpp can read what is
// left.
class LogDamage : public base::FatalError {
 public:
  LogDamage(base::ExitCode code, const std::string& sentence, const std::string& advice)
      : FatalError(code, sentence + ". " + advice), sentence_bytes_(sentence.size()) {}
  // Returns the part of the message that describes the damage and its location, without the advice and the final full
  // stop.
  [[nodiscard]] std::string sentence() const { return {what(), sentence_bytes_}; }

 private:
  std::size_t sentence_bytes_;
};

struct LogStats {
  Strategy strategy = Strategy::thread;
  // Why the log writes with the I/O method in `strategy`, for example the latencies measured at startup.
  std::string reason;
  std::uint64_t writes = 0;
  std::uint64_t written_bytes = 0;
  std::uint64_t batches = 0;
  std::uint64_t reads = 0;
  std::uint64_t torn_bytes = 0;  // The size of the incompletely written batches that recovery dropped at this start.
  std::uint64_t strategy_switches = 0;
  std::uint32_t segments = 0;
  std::uint32_t segments_free = 0;
  // The number of segment files that the log may have. While it cannot create more files, for example on a full volume,
  // this equals `segments`.
  std::uint32_t segments_max = 0;
  std::uint64_t available_bytes = 0;
  bool is_full = false;
  // The median io_uring write latency in the startup probe, or zero if it was not measured.
  base::Duration probe_uring_p50{0};
  base::Duration probe_thread_p50{0};
  base::Duration oldest_write_age{0};  // The age of the oldest write in flight. The disk watchdog monitors it.
  // The log index up to which entries must be discarded before all damaged segment files can be replaced. It is zero if
  // no damaged file holds entries that are still needed.
  Index damaged_upto;
  std::uint32_t damaged_segments = 0;  // The number of damaged segment files that have not been recreated yet.
  // The number of segment files found damaged since the log was opened, excluding those reported in OpenedLog::mended.
  std::uint64_t damage_found = 0;
  std::string damage;  // A description of the most recent damage, as a sentence without a full stop.
};

struct FinishedRead {
  std::uint64_t request_id = 0;
  // Whether the first requested entry could not be read because it is released, truncated, damaged or not durable yet.
  bool is_missing = false;
  std::vector<core::Entry> entries;
};

struct LogEvents {
  // The highest LogAppend::token for which that append and all earlier ones are durable.
  std::uint64_t durable_token = 0;
  std::vector<FinishedRead> reads;
};

struct OpenedLog;

class RaftLog {
 public:
  // Opens and recovers the log, and logs its findings to `sink`. If needed data is damaged, throws LogDamage (code
  // corrupt or disk) before changing anything. Other failures throw FatalError with the code newer_format,
  // data_directory, disk or usage.
  [[nodiscard]] static OpenedLog open(const LogOptions& options, base::LogSink& sink);
  // Waits for the writes in flight. Unless something has failed, it then writes an empty batch that records that they
  // are durable.
  ~RaftLog();
  RaftLog(const RaftLog&) = delete;
  RaftLog& operator=(const RaftLog&) = delete;

  // Queues the append without blocking. Throws FatalError if an earlier I/O operation has failed.
  void append(LogAppend append);
  void release(Index upto);
  // Starts to read the entries from `first` on; a later poll() returns the result. The result holds up to `max_bytes`
  // of entries, but at least one entry if `first` is on disk.
  void read(Index first, std::size_t max_bytes, std::uint64_t request_id);
  // Returns an eventfd that is readable whenever poll() has work to do.
  [[nodiscard]] int completion_fd() const { return completion_fd_.get(); }
  // Processes the completed I/O and reports the results in `events`, which is cleared first. Throws FatalError if a
  // write has failed.
  void poll(LogEvents& events);
  // Does the log's periodic maintenance:
  // - Retries creating a segment file for which the volume had no room, and writes that the kernel had no memory for.
  // - Notices if something else has used the disk space that the log was counting on.
  // - If the log is idle, writes an empty batch that records that the last write is durable.
  // - Removes the segment files beyond the size budget once they are unused.
  //
  // Call it regularly: a member with a full log appends nothing, so no other call would notice that space was freed.
  void look_for_space();
  // Allows the log to exceed its size budget by `bytes`, until the next call of this function.
  void allow_overflow(std::uint64_t bytes);
  // Sets the cluster id that later segment headers carry. Call it when the member has joined or bootstrapped a cluster.
  void set_cluster(ClusterId cluster) { planner_.on_cluster(cluster); }
  // Throws FatalError(usage) if the segments are too small for an entry with `payload_bytes` of payload.
  void check_room_for(std::size_t payload_bytes) const;

  // Returns a description of each segment file, which the scrub can pass to check_segment_file() on any thread.
  [[nodiscard]] std::vector<SegmentFileUse> uses() const;
  // Reports damage that the scrub found in a segment. The report is ignored if the segment has been released or its
  // file reused since `use` was taken, because the scrub may then have read newer data.
  void on_damage(const SegmentFileUse& use, const SegmentDamage& damage);
  // Marks a segment file as damaged, like LogPlanner::on_segment_damaged. It also checks whether other segment files
  // are missing.
  void on_damage(Slot slot, const std::string& sentence, std::optional<ByteRange> range = std::nullopt);

  // Returns whether the log lacks room for `bytes` more of payload. Check this before proposing, and before accepting
  // entries from a leader.
  [[nodiscard]] bool is_full(std::size_t bytes = 0) const { return is_volume_short_ || planner_.is_full(bytes); }
  // Returns the free log space that this member reports to the leader. The value excludes a reserve (see
  // reserve_bytes()). The reserve holds entries that are already in flight when the reported space runs out.
  [[nodiscard]] std::uint64_t room_bytes() const { return std::min(volume_room_bytes_, planner_.certain_bytes()); }
  [[nodiscard]] std::uint64_t reserve_bytes() const { return is_volume_short_ ? 0 : planner_.reserve_bytes(); }
  [[nodiscard]] const LogPlanner& planner() const { return planner_; }
  [[nodiscard]] LogStats stats() const;
  // Sets a callback that receives the latency of every write, measured from submission to completion.
  void on_write_latency(std::function<void(base::Duration)> observer) { write_observer_ = std::move(observer); }

 private:
  struct WriteTiming {
    std::uint64_t op_id;
    base::Duration started;
    std::uint32_t bytes;
    bool was_alone;
  };
  struct ReadRequest {
    Index first;
    std::size_t max_bytes;
    std::uint64_t request_id;
    std::size_t taken_bytes = 0;
    std::vector<core::Entry> entries;
  };

  RaftLog(const LogOptions& options, base::LogSink& sink, UniqueFd completion_fd, SegmentFiles files,
          const RecoveredLog& log, Incarnation incarnation, std::uint64_t log_id);
  void choose_strategy(const LogOptions& options, const RecoveredLog& log);
  [[nodiscard]] std::unique_ptr<LogExecutor> make_executor(Strategy strategy, std::string& refusal);
  void start_executor(Strategy strategy);
  [[nodiscard]] bool probe_strategies(LogExecutor& thread_executor, Slot spare);
  [[nodiscard]] std::optional<Slot> spare_slot(const RecoveredLog& log) const;
  void switch_strategy(Strategy strategy);
  [[nodiscard]] bool is_growth_due() const;
  void run_planner();
  void reap();
  void on_write_completion(const Completion& completion);
  void on_read_completion(const Completion& completion, LogEvents& events);
  void start_next_read(std::vector<FinishedRead>& finished);
  void finish_read(std::vector<FinishedRead>& finished);
  void collect_new_segments();
  void adopt(Slot slot, UniqueFd file);
  void note_damage(Slot slot, const SegmentDamage& damage);
  void mark_damaged(Slot slot, const SegmentDamage& damage);
  [[nodiscard]] SegmentFileUse file_use(const SegmentUse& use) const;
  void seal_and_wait() noexcept;
  void watch_volume();
  void maybe_shrink();
  // Marks the log as failed and throws FatalError(disk). `error` is an errno, or 0 if there is none.
  [[noreturn]] void fail(const std::string& what, int error);
  void check_not_failed() const;

  base::LogSink& sink_;
  UniqueFd completion_fd_;
  SegmentFiles files_;
  std::uint64_t log_id_;
  BufferPool pool_;
  LogPlanner planner_;
  StrategyFsm strategy_fsm_;
  UringOptions uring_options_;
  std::unique_ptr<LogExecutor> executor_;
  // The previous executor after a switch of the write strategy. It is kept until its last operation completes.
  std::unique_ptr<LogExecutor> draining_executor_;
  SegmentGrower grower_;

  PlannerOutput output_;
  std::vector<Completion> completions_;
  std::vector<WriteTiming> timings_;
  std::deque<ReadRequest> reads_;
  BatchRef reading_;
  AlignedBytes read_buffer_;
  bool read_in_flight_ = false;
  std::vector<FinishedRead> early_reads_;  // The reads that finished without disk I/O and wait for the next poll().
  // The descriptors of replaced segment files, which stay open until the read in flight completes.
  std::vector<UniqueFd> replaced_files_;
  base::Duration seal_after_;
  base::Duration appended_at_{0};
  base::Duration growth_retry_interval_;
  base::Duration growth_retry_at_{0};
  bool needs_space_ = false;  // Whether overwriting a block needs new disk space, as on a copy-on-write file system.
  std::uint64_t volume_room_bytes_ = UINT64_MAX;
  // Whether the volume is so full that the remaining space is kept for terms, votes and no-op entries.
  bool is_volume_short_ = false;
  std::string failure_;
  LogStats stats_;
  std::function<void(base::Duration)> write_observer_;
};

struct OpenedLog {
  std::unique_ptr<RaftLog> log;
  RecoveredLog recovered;
  // Describes damage that open() found in segment files that the log no longer needed, as a sentence without a full
  // stop. It is empty if there was no such damage.
  std::string mended;
};

}  // namespace whitewater::log
