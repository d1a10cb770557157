// RaftLog: the durable log as the server's loop uses it. Owns the segment files, the planner, the executor and the
// helper thread that adds segments; every call comes from the loop's thread, which polls `completion_fd` and then calls
// `poll`. It decides nothing about Raft, keeps no entries in memory once written, and never retries a write: its error
// is thrown as a FatalError and after that nothing is reported durable again. Damage that a read or a check finds ends
// nothing: the file is made anew once the owner has released it.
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
  std::string dir;  // made when missing; holds nothing but segments
  std::uint32_t segment_bytes = 16U << 20;
  std::uint32_t initial_segments = 2;  // zero-filled before the first start goes on
  std::uint64_t budget_bytes = 4ULL << 30;
  Strategy strategy = Strategy::automatic;
  bool direct_io = true;  // false: the file system has no O_DIRECT; then the strategy is `buffered`
  bool probe = true;      // false: take the first strategy that works
  base::Duration growth_retry_interval = base::seconds(10);  // after the disk refused a segment
  base::Duration seal_after = base::seconds(1);              // without an append
  NodeId node;
  ClusterId cluster;                       // zero until known; see RaftLog::set_cluster
  Incarnation incarnation;                 // of this start, from the identity record
  bool must_exist = false;                 // a member's log: an empty one is damage, not a beginning
  Index keep_from;                         // recovered entries from here on are handed over in memory ...
  std::size_t keep_bytes_max = 64U << 20;  // ... the newest up to this much
  UringOptions uring;                      // of the strategy `uring`
};

inline constexpr std::uint32_t log_segment_bytes_min = 4U << 20;  // holds any ordinary entry

// The log cannot be opened, because something that it needs is damaged or missing. salvage.hpp reads what is left.
class LogDamage : public base::FatalError {
 public:
  LogDamage(base::ExitCode code, const std::string& sentence, const std::string& advice)
      : FatalError(code, sentence + ". " + advice), sentence_bytes_(sentence.size()) {}
  // What and where, without the advice and without a full stop.
  [[nodiscard]] std::string sentence() const { return {what(), sentence_bytes_}; }

 private:
  std::size_t sentence_bytes_;
};

struct LogStats {
  Strategy strategy = Strategy::thread;
  std::string reason;  // why this strategy
  std::uint64_t writes = 0;
  std::uint64_t written_bytes = 0;
  std::uint64_t batches = 0;
  std::uint64_t reads = 0;
  std::uint64_t torn_bytes = 0;  // dropped at this start
  std::uint64_t strategy_switches = 0;
  std::uint32_t segments = 0;
  std::uint32_t segments_free = 0;
  std::uint32_t segments_max = 0;  // the budget, or what there is while the disk refuses more
  std::uint64_t available_bytes = 0;
  bool is_full = false;
  base::Duration probe_uring_p50{0};  // zero: not measured
  base::Duration probe_thread_p50{0};
  base::Duration oldest_write_age{0};  // of a write in flight: the disk watchdog's input
  Index damaged_upto;  // a release up to here frees every damaged segment; zero: none waits for a release
  std::uint32_t damaged_segments = 0;  // not made anew yet
  std::uint64_t damage_found = 0;      // segment files, since the opening; without OpenedLog::mended
  std::string damage;                  // the last one, a sentence without a full stop
};

struct FinishedRead {
  std::uint64_t request_id = 0;
  bool is_missing = false;  // the first entry is not on disk: released, superseded, damaged or not durable yet
  std::vector<core::Entry> entries;
};

struct LogEvents {
  std::uint64_t durable_token = 0;  // the highest with everything before it durable
  std::vector<FinishedRead> reads;
};

struct OpenedLog;

class RaftLog {
 public:
  // Throws LogDamage (corrupt, disk) before it has changed anything, or another FatalError: newer_format, data_directory,
  // disk or usage. Lines about what was found go to the sink.
  [[nodiscard]] static OpenedLog open(const LogOptions& options, base::LogSink& sink);
  ~RaftLog();  // waits for the writes in flight, and seals the log unless something has failed
  RaftLog(const RaftLog&) = delete;
  RaftLog& operator=(const RaftLog&) = delete;

  // Never blocks. Throws FatalError after a device error.
  void append(LogAppend append);
  void release(Index upto);
  // Answers in a later poll with entries from `first` on: at least one where there is one, then up to `max_bytes`.
  void read(Index first, std::size_t max_bytes, std::uint64_t request_id);
  // Readable when poll has something to do.
  [[nodiscard]] int completion_fd() const { return completion_fd_.get(); }
  // Fills `events` (cleared first). Throws FatalError on a failed write.
  void poll(LogEvents& events);
  // Tries again what lacked disk space or memory: a segment that the volume refused some time ago, a write that the
  // kernel could not take. Call it now and then: a member without room appends nothing, so no other call would notice
  // that space was freed. It also notices that others have used the space on which the log counts, and seals an idle log.
  // And it removes the segments beyond the budget once the log has left them.
  void look_for_space();
  // The log may exceed its budget by so much, until the next call.
  void allow_overflow(std::uint64_t bytes);
  // The member joined or founded a cluster; later segment headers carry its id.
  void set_cluster(ClusterId cluster) { planner_.on_cluster(cluster); }
  // Throws FatalError(usage) if the segments are too small for an entry with this payload.
  void check_room_for(std::size_t payload_bytes) const;

  // What check_segment_file() takes, on any thread.
  [[nodiscard]] std::vector<SegmentFileUse> uses() const;
  // Ignored if that use has ended meanwhile, because the check may have read the next one.
  void on_damage(const SegmentFileUse& use, const SegmentDamage& damage);
  // As LogPlanner::on_segment_damaged. It also looks whether other files are gone.
  void on_damage(Slot slot, const std::string& sentence, std::optional<ByteRange> range = std::nullopt);

  // Ask before proposing, and before accepting entries from a leader.
  [[nodiscard]] bool is_full(std::size_t bytes = 0) const { return is_volume_short_ || planner_.is_full(bytes); }
  // What the leader is told. Writes that are under way when this has run out still fit, or go into reserve_bytes().
  [[nodiscard]] std::uint64_t room_bytes() const { return std::min(volume_room_bytes_, planner_.certain_bytes()); }
  [[nodiscard]] std::uint64_t reserve_bytes() const { return is_volume_short_ ? 0 : planner_.reserve_bytes(); }
  [[nodiscard]] const LogPlanner& planner() const { return planner_; }
  [[nodiscard]] LogStats stats() const;
  // Called with the duration of every write, submit to completion.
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
  // `error` is an errno, or 0.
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
  std::unique_ptr<LogExecutor> draining_executor_;  // after a switch of strategy, until its last completion
  SegmentGrower grower_;

  PlannerOutput output_;
  std::vector<Completion> completions_;
  std::vector<WriteTiming> timings_;
  std::deque<ReadRequest> reads_;
  BatchRef reading_;
  AlignedBytes read_buffer_;
  bool read_in_flight_ = false;
  std::vector<FinishedRead> early_reads_;  // answered without the disk
  std::vector<UniqueFd> replaced_files_;   // open until the read in flight ends
  base::Duration seal_after_;
  base::Duration appended_at_{0};
  base::Duration growth_retry_interval_;
  base::Duration growth_retry_at_{0};
  bool needs_space_ = false;  // to overwrite a block: a copy-on-write file system
  std::uint64_t volume_room_bytes_ = UINT64_MAX;
  bool is_volume_short_ = false;  // then the room that is left is for terms, votes and no-ops
  std::string failure_;
  LogStats stats_;
  std::function<void(base::Duration)> write_observer_;
};

struct OpenedLog {
  std::unique_ptr<RaftLog> log;
  RecoveredLog recovered;
  std::string mended;  // damage to files that were needed no more, a sentence without a full stop; empty: none
};

}  // namespace whitewater::log
