// LogPlanner decides what the Raft log writes, where and when. It does no I/O: it receives appends, releases and write
// completions, and emits write operations and requests for new segment files. So the same code runs on a real disk and
// in the simulator. One RaftLog or simulated disk owns it and calls it from one thread.
//
// The planner never reads, has no clock, and never fails. If the log has no space, appends wait (`stalled_for_space`),
// and `is_full` warns the replica before that happens.
//
// It keeps these rules, for which docs/internals/log-format.md gives the reasons:
// - Each batch is written once, and at most `writes_in_flight_max` batches are in flight.
// - A batch counts as durable only when it and all earlier batches have completed.
// - The batches of a new segment wait until the segment's header is written.
// - A slot (a segment file) is reused only after a durable batch records that it is no longer needed.
// - A damaged slot is reused only after its file has been recreated.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "log/batch_index.hpp"
#include "log/buffer_pool.hpp"
#include "log/format.hpp"
#include "log/recovery.hpp"
#include "log/types.hpp"

namespace whitewater::log {

struct PlannerLimits {
  std::uint32_t segment_bytes = 16U << 20;
  std::uint32_t segments_max = 256;  // The log's size budget, in segments. The default is 4 GiB with 16 MiB segments.
  std::uint32_t writes_in_flight_max = 4;  // The maximum number of batch writes in flight.
  // While fewer batches than this are in flight, queued records are written at once. Otherwise they wait until they
  // fill a batch or enough writes complete.
  std::uint32_t eager_in_flight_max = 1;
  // The size limit of a batch. A batch exceeds it only to hold a single large entry.
  std::uint32_t group_bytes_max = 256 << 10;
  std::uint32_t free_segments_min = 2;  // The planner requests another segment file when fewer than this many are free.
  // The number of free segments that proposals may not use. They are kept for hard state, no-op entries and
  // configuration changes.
  std::uint32_t reserve_segments = 1;
};

struct PlannerOutput {
  std::vector<WriteOp> writes;
  // A request to create a zero-filled segment file for this slot. If the slot is below LogPlanner::slots(), the new
  // file replaces an existing one.
  std::optional<Slot> grow;
};

class LogPlanner {
 public:
  // `log` is the result of recovery, and `slots` is the number of existing segment files (at least one). `incarnation`
  // must be greater than any incarnation in the log. `pool` must outlive the planner.
  LogPlanner(const LogIdentity& identity, Incarnation incarnation, const PlannerLimits& limits, const RecoveredLog& log,
             std::uint32_t slots, BufferPool& pool);

  void on_append(LogAppend append);
  // Allows the log to discard all entries up to `upto`. The caller guarantees that the store has applied them durably.
  // `upto` is clamped to last_index().
  void on_release(Index upto);
  void on_write_done(std::uint64_t op_id);
  // Writes an empty batch whose header confirms that all earlier batches are durable. Recovery can then tell damage to
  // the last entries from a torn write. Does nothing if the log is busy, nearly full or already sealed.
  void seal();
  // Marks a segment file as damaged, so that it is recreated as soon as none of its entries are needed. If the log is
  // writing to this file, it switches to another one. Returns false if the file was already marked.
  //
  // `range` is the part of the file that is unreadable. Omit it if everything can still be read, for example if the
  // file was deleted but is still open.
  bool on_segment_damaged(Slot slot, std::optional<ByteRange> range = std::nullopt);
  void on_segment_added(Slot slot);
  // Reports that the requested segment file could not be created, for example for lack of space. The planner requests
  // no further file until on_growth_retry() is called.
  void on_segment_add_failed(Slot slot);
  void on_growth_retry();
  // Reports that the volume has room for `segments` more segment files. The log counts those future files as available
  // space, so an append may wait for one instead of being rejected. A failure to create a file resets the number to
  // zero.
  void on_room_to_grow(std::uint32_t segments) { room_to_grow_ = segments; }
  // Reports that the volume has room for at most `segments` more segment files. Unlike on_room_to_grow(), it can only
  // lower the planner's estimate. So the estimate stays at zero after creating a file has failed.
  void on_room_left(std::uint32_t segments) { room_to_grow_ = std::min(room_to_grow_, segments); }
  // Allows the log to grow by `segments` segments beyond its size budget. Zero revokes the allowance and lets the log
  // shrink.
  void allow_overflow(std::uint32_t segments);
  // Stops using the segment files that exceed the log's size budget. Returns false if any of them is in use, or is
  // still counted in a segment header's `slot_count`. After a result of true, the caller must delete those files before
  // creating any new one.
  [[nodiscard]] bool maybe_shrink();
  // Sets the cluster id that is written into all later segment headers.
  void on_cluster(ClusterId cluster) { identity_.cluster = cluster; }

  // Moves the pending writes and the pending request for a segment file into `out`. `out` is cleared first, and its
  // capacity is reused.
  void take_output(PlannerOutput& out);

  [[nodiscard]] std::uint64_t durable_token() const { return durable_token_; }
  [[nodiscard]] std::uint64_t durable_sequence() const { return durable_sequence_; }
  [[nodiscard]] const core::HardState& durable_hard_state() const { return durable_hard_state_; }
  // Returns the index of the last appended entry, whether or not it is durable.
  [[nodiscard]] Index last_index() const { return last_index_; }
  // Returns the index of the oldest entry that can be read from disk, or last_index() + 1 if there is none.
  [[nodiscard]] Index first_index() const;
  // Returns the term of an entry between first_index() - 1 and last_index(), or zero if the term is not known.
  [[nodiscard]] Term term_at(Index index) const { return terms_.term_at(index); }
  // Returns the location of the batch that holds the entry. Returns nullopt if the entry is not durable yet, or was
  // released, truncated or damaged.
  [[nodiscard]] std::optional<BatchRef> locate(Index index) const;
  // Returns, in order, the ranges of durable entries that are not known to be damaged. Its cost is linear in the number
  // of batches in the log.
  [[nodiscard]] std::vector<EntrySpan> spans() const;
  // Returns the current state of every segment file, except for files whose header is being written and files that wait
  // to be recreated.
  [[nodiscard]] std::vector<SegmentUse> uses() const;
  // Returns the index up to which entries must be released to free all damaged segments, or zero if no damaged segment
  // waits for a release. The result may increase while the log is still writing to a damaged segment.
  [[nodiscard]] Index damaged_upto() const;
  [[nodiscard]] bool is_damaged(Slot slot) const { return damaged_.contains(slot); }
  // Returns the number of damaged segment files that have not been recreated yet.
  [[nodiscard]] std::size_t damaged_segments() const { return damaged_.size(); }

  // Returns whether the log lacks room for a proposal with `bytes` of payload. The reserved segments do not count as
  // room.
  [[nodiscard]] bool is_full(std::size_t bytes = 0) const;
  [[nodiscard]] std::uint64_t available_bytes() const;
  // Like available_bytes(), but excludes the segment files that are yet to be created, because a volume that fills up
  // may have no room for them. Returns 0 only if available_bytes() is 0.
  [[nodiscard]] std::uint64_t certain_bytes() const;
  // Returns how many bytes the log can still store after is_full() has become true. This reserve is for entries that
  // the leader sent before it learned that the log is full. The result excludes at least an eighth of a segment, which
  // is kept for terms, votes and no-op entries.
  [[nodiscard]] std::uint64_t reserve_bytes() const;
  // Returns whether queued appends are waiting for a segment to be released or added.
  [[nodiscard]] bool stalled_for_space() const { return stalled_; }
  [[nodiscard]] bool is_growing() const { return growing_; }  // Returns whether a segment file is being created.
  [[nodiscard]] std::uint32_t slots() const { return slots_; }
  // Returns the number of segments that the size budget and allow_overflow() permit. After creating a segment file has
  // failed, returns the current number until the retry.
  [[nodiscard]] std::uint32_t slots_max() const { return growth_refused_ ? slots_ : slots_allowed(); }
  [[nodiscard]] std::uint32_t budget_slots() const { return budget_slots_; }
  [[nodiscard]] std::uint32_t overflow_slots() const { return overflow_slots_; }
  [[nodiscard]] std::uint32_t segment_bytes() const { return limits_.segment_bytes; }
  [[nodiscard]] std::size_t free_slots() const { return free_.size(); }
  [[nodiscard]] std::size_t in_flight() const { return in_flight_.size() + (roll_ ? 1U : 0U); }
  [[nodiscard]] std::uint64_t batches_written() const { return batches_written_; }
  [[nodiscard]] std::size_t entry_payload_bytes_max() const;
  [[nodiscard]] std::string describe() const;

 private:
  struct TokenMark {
    std::uint64_t token;
  };
  using Item = std::variant<core::HardState, TruncateRecord, LogReset, core::Entry, TokenMark>;
  struct LiveSegment {
    Slot slot;
    std::uint64_t sequence;
    Index max_index;              // The highest entry index that was ever written to this segment.
    std::uint64_t last_sequence;  // The sequence number of the segment's last batch, or zero if it has no batch yet.
    std::uint32_t durable_bytes = block_bytes;
  };
  struct BatchInFlight {
    std::uint64_t op_id;
    std::uint64_t sequence;
    std::uint64_t first_live;
    std::uint64_t segment_sequence;
    std::uint32_t end_bytes;
    core::HardState hard_state;
    Buffer buffer;
    bool is_done = false;
  };
  struct Roll {
    std::uint64_t op_id;
    LiveSegment segment;
    Buffer buffer;
    std::uint32_t slot_count;  // The number of segment files that the new segment's header records.
  };
  struct WaitingToken {
    // The sequence number of the batch that completes an append. When this batch is durable, the planner reports the
    // append's `token` as durable.
    std::uint64_t sequence;
    std::uint64_t token;
  };
  struct ReleasedSlot {
    Slot slot;
    std::uint64_t sequence;
  };
  struct Plan {  // Describes which queued items form the next batch.
    std::size_t items = 0;
    // The total size of the queued records that go into the next batch. Like `records`, it excludes the hard state
    // record and the truncate record with which every batch begins.
    std::size_t payload_bytes = 0;
    std::uint32_t records = 0;
    std::uint32_t entries = 0;
    bool is_blocked_by_space = false;
    bool closes_segment = false;
  };

  void push(Item item, std::size_t bytes);
  void take_leading_marks();
  void pump();
  [[nodiscard]] bool may_write_now() const;
  [[nodiscard]] bool wants_marker() const;
  [[nodiscard]] Plan plan_batch() const;
  void write_batch(const Plan& plan);
  void place_entries(const BatchHeader& header);
  void put_items(const Plan& plan, BatchHeader& header, RecordWriter& writer);
  [[nodiscard]] bool leave_segment();
  [[nodiscard]] bool start_roll();
  void finish_roll();
  void advance_durable();
  void advance_first_live();
  void maybe_grow();
  [[nodiscard]] Slot take_free_slot();
  [[nodiscard]] std::size_t free_slots_in_budget() const;
  [[nodiscard]] bool is_overflow_unused() const;
  [[nodiscard]] std::uint32_t slots_allowed() const;
  [[nodiscard]] std::uint32_t tail_room_bytes() const;
  [[nodiscard]] std::uint32_t segments_to_come() const;
  [[nodiscard]] std::uint64_t available_bytes_with(std::uint32_t new_segments) const;
  [[nodiscard]] bool is_tail_damaged() const;
  [[nodiscard]] bool is_batch_damaged(const BatchRef& ref) const;
  [[nodiscard]] bool is_damage_unannounced() const;
  [[nodiscard]] bool must_leave_segment() const;
  [[nodiscard]] Index needed_upto(const LiveSegment& segment) const;
  [[nodiscard]] Index settled_upto() const;
  void check_basic() const;

  LogIdentity identity_;
  Incarnation incarnation_;
  PlannerLimits limits_;
  BufferPool& pool_;

  // The appended items that have not been put into a batch yet, in order.
  std::deque<Item> queue_;
  std::size_t queued_bytes_ = 0;
  Index last_index_;  // The index of the last appended entry, including entries still in queue_.
  TermRuns terms_;    // The terms of the appended entries, including entries still in queue_.
  Index released_;
  std::uint64_t last_token_ = 0;

  // The following fields reflect only the appends that have left `queue_` and been submitted for writing.
  Index placed_index_;
  Term placed_term_;
  core::HardState placed_hard_state_;
  BatchIndex index_;
  std::uint64_t next_sequence_ = 1;
  std::uint32_t chain_ = 0;
  std::uint64_t batches_written_ = 0;
  // The sequence number of the last batch in which this process wrote appended data. Batches that only update the log's
  // own bookkeeping do not count.
  std::uint64_t news_sequence_ = 0;
  // The sequence number of the newest batch whose durability is confirmed by a later header (in its `durable_upto`
  // field).
  std::uint64_t vouched_sequence_ = 0;
  // The sequence number of the last batch that contains a truncation or a reset.
  std::uint64_t superseding_sequence_ = 0;

  // The following fields track the segment files and where the next batch is written.
  std::deque<LiveSegment> live_;  // The segments in use, oldest first. New batches go to the last one.
  std::uint32_t tail_offset_ = 0;
  std::uint64_t next_segment_sequence_ = 1;
  std::optional<Roll> roll_;
  std::deque<Slot> free_;
  // The segment files whose entries are no longer needed. A file can be reused only after that fact has been recorded
  // in a durable batch header.
  std::deque<ReleasedSlot> released_slots_;
  std::uint64_t first_live_ = 0;
  // The sequence number of the oldest segment that is still needed, as recorded in the last batch header that was
  // submitted for writing.
  std::uint64_t announced_first_live_ = 0;
  std::uint32_t slots_ = 0;
  // The configured limit on the number of segment files. Unlike `limits_.segments_max`, it is not raised when the log
  // has more files than that.
  std::uint32_t budget_slots_ = 0;
  std::uint32_t overflow_slots_ = 0;
  // The segment files whose header may show a file count above `budget_slots_`. Startup compares that count with the
  // directory to detect lost files. So the log must not shrink back to its budget until this set is empty.
  std::set<Slot> counting_overflow_;
  bool growing_ = false;
  bool growth_refused_ = false;
  std::uint32_t room_to_grow_ = 0;  // The number of additional segment files that the volume has room for.
  bool stalled_ = false;
  // The damaged segment files, each with its unreadable byte ranges. A file stays here until it has been recreated.
  std::map<Slot, std::vector<ByteRange>> damaged_;
  std::deque<Slot> to_remake_;  // The damaged segment files that are no longer needed and wait to be recreated.

  // The following fields track the writes in flight and what is already durable.
  std::deque<BatchInFlight> in_flight_;
  std::deque<WaitingToken> waiting_tokens_;
  std::uint64_t next_op_id_ = 1;
  std::uint64_t durable_sequence_ = 0;
  std::uint64_t durable_token_ = 0;
  core::HardState durable_hard_state_;
  PlannerOutput output_;
};

}  // namespace whitewater::log
