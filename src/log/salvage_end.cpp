// This file determines where a damaged log ended. A "run" is one incarnation of the process, and a batch is "vouched
// for" if a later header's `durable_upto` covers it. The steps are:
// 1. Start at the newest position that its own run has vouched for. No recovery can have dropped that position.
// 2. Follow the intact batches along the checksum chain, as recovery would. What follows is a torn write or damage.
// 3. If a later batch was vouched for, or the vote is unknown at this position, skip the gap and continue. Only batches
//    and headers of the newest run count here, because recovery has dropped those of earlier runs.
// 4. Accept the end only if no unreadable block could hide a later batch.
#include <algorithm>

#include "base/assert.hpp"
#include "log/salvage_survey.hpp"

namespace whitewater::log {
namespace {

bool is_unreadable(const SeenSlot& slot, std::uint32_t offset) {
  return std::any_of(slot.unreadable.begin(), slot.unreadable.end(),
                     [offset](const ByteRange& range) { return range.begin <= offset && offset < range.end; });
}

// The location at which the log would have written its next batch after a given ChainPoint.
struct NextPlace {
  std::uint64_t segment_sequence = 0;
  std::uint32_t offset_bytes = 0;
  bool may_be_elsewhere = false;
};

class EndProof {
 public:
  explicit EndProof(const Survey& seen) : seen_(seen), newest_run_(seen.runs.rbegin()->first) {}

  std::optional<ProvenEnd> run() {
    const std::uint64_t vouched = seen_.runs.rbegin()->second.vouched_max;
    // Each run of the process starts with everything that earlier runs made durable. So give up if an earlier run
    // recorded a higher durable position than the newest run.
    const auto is_ahead = [vouched](const auto& run) { return run.second.vouched_max > vouched; };
    if (std::any_of(seen_.runs.begin(), seen_.runs.end(), is_ahead)) return std::nullopt;

    std::optional<ChainPoint> point = newest_vouched_point();
    bool has_jumped = !point;
    if (!point) point = point_behind(0);
    for (; point; point = point_behind(point->sequence + 1), has_jumped = true) {
      oldest_used_ = point->sequence;
      while (const SeenBatch* next = whole_batch_after(*point)) point = next->point;
      if (point->sequence < vouched) continue;
      const auto hard_state = hard_state_at(*point);
      const auto last = seen_.last_at(*point);
      if (!hard_state || !last) continue;
      const NextPlace next = next_place(*point);
      if (has_jumped ? has_unreadable_block() : may_hide_more(next, has_tail(*point))) return std::nullopt;
      return ProvenEnd{*hard_state, *last, has_jumped ? std::vector<Slot>() : idle_slots(next)};
    }
    return std::nullopt;
  }

 private:
  [[nodiscard]] std::optional<ChainPoint> newest_vouched_point() const {
    std::optional<ChainPoint> newest;
    const auto consider = [&](ChainPoint point, std::uint64_t incarnation) {
      if (point.sequence <= seen_.runs.at(incarnation).vouched_max && (!newest || *newest < point)) newest = point;
    };
    for (const auto& [point, header] : seen_.headers) consider(point, header.incarnation);
    for (const SeenBatch& batch : seen_.batches) {
      consider(batch.point, batch.incarnation);
      consider(batch.parent(), batch.incarnation);
    }
    return newest;
  }

  [[nodiscard]] std::vector<SeenBatch>::const_iterator batches_from(std::uint64_t sequence) const {
    return std::partition_point(seen_.batches.begin(), seen_.batches.end(),
                                [sequence](const SeenBatch& batch) { return batch.point.sequence < sequence; });
  }

  // Returns whether a recovery dropped this batch. That is the case if a later run of the process wrote a
  // `durable_upto` below the batch's sequence number, because that run then started before this batch.
  [[nodiscard]] bool was_dropped(const SeenBatch& batch) const {
    return std::any_of(seen_.runs.upper_bound(batch.incarnation), seen_.runs.end(),
                       [&](const auto& run) { return run.second.vouched_min < batch.point.sequence; });
  }

  [[nodiscard]] const SeenBatch* whole_batch_after(ChainPoint point) const {
    const SeenBatch* found = nullptr;
    for (auto at = batches_from(point.sequence + 1); at != seen_.batches.end(); ++at) {
      if (at->point.sequence != point.sequence + 1) break;
      if (!at->is_whole || at->parent() != point || was_dropped(*at)) continue;
      if (found == nullptr || at->incarnation > found->incarnation) found = &*at;
    }
    return found;
  }

  // Returns the first position at or after `sequence` for which the newest run of the process left an intact batch or a
  // segment header.
  [[nodiscard]] std::optional<ChainPoint> point_behind(std::uint64_t sequence) const {
    const auto batch = std::find_if(batches_from(sequence), seen_.batches.end(),
                                    [&](const SeenBatch& b) { return b.is_whole && b.incarnation == newest_run_; });
    const auto header = std::find_if(seen_.headers.lower_bound({sequence, 0}), seen_.headers.end(),
                                     [&](const auto& h) { return h.second.incarnation == newest_run_; });
    if (batch == seen_.batches.end())
      return header == seen_.headers.end() ? std::nullopt : std::optional(header->first);
    return header == seen_.headers.end() ? batch->point : std::min(batch->point, header->first);
  }

  // Returns the hard state at `point`, following the batch chain backwards if necessary. It also records in
  // oldest_used_ how far back the chain is needed to know the vote and the last entry.
  std::optional<core::HardState> hard_state_at(ChainPoint point) {
    std::optional<core::HardState> state;
    for (bool knows_last = false; !state || !knows_last;) {
      oldest_used_ = std::min(oldest_used_, point.sequence);
      if (const SegmentHeader* header = seen_.header_at(point)) {
        return state.value_or(core::HardState{Term(header->term), NodeId(header->vote)});
      }
      const SeenBatch* batch = seen_.batch_at(point);
      if (batch == nullptr || batch->hides_records) break;
      if (!state && batch->tells_hard_state) state = batch->hard_state;
      knows_last = knows_last || batch->tells_last;
      point = batch->parent();
    }
    return state;
  }

  [[nodiscard]] NextPlace next_place(ChainPoint end) const {
    if (const SegmentHeader* header = seen_.header_at(end)) return {header->sequence, block_bytes, false};
    const SeenBatch* batch = seen_.batch_at(end);
    WW_ASSERT(batch != nullptr);
    return {batch->segment_sequence, batch->end_bytes, batch->may_end_segment};
  }

  // Returns whether the newest run of the process wrote anything after the position `end`.
  [[nodiscard]] bool has_tail(ChainPoint end) const {
    return point_behind(end.sequence + 1) ||
           std::any_of(batches_from(end.sequence + 1), seen_.batches.end(),
                       [&](const SeenBatch& batch) { return batch.incarnation == newest_run_; });
  }

  [[nodiscard]] bool has_unreadable_block() const {
    return std::any_of(seen_.slots.begin(), seen_.slots.end(), [](const SeenSlot& s) { return !s.unreadable.empty(); });
  }

  // Returns whether the segment file was never used, or was last used before the segment in which the log ends.
  [[nodiscard]] static bool is_past(const SeenSlot& slot, const NextPlace& next) {
    if (slot.header_sequence == 0) return slot.begins_blank && slot.segment_sequence == 0;
    return slot.segment_sequence < next.segment_sequence;
  }

  // Returns whether an unreadable block could hide a later part of the log. Data after the end counts as a torn write
  // only if every block that could prove it durable is readable.
  [[nodiscard]] bool may_hide_more(const NextPlace& next, bool has_tail) const {
    const auto is_own = [&](const SeenSlot& slot) { return slot.header_sequence == next.segment_sequence; };
    const bool is_slot_known = std::any_of(seen_.slots.begin(), seen_.slots.end(), is_own);
    return std::any_of(seen_.slots.begin(), seen_.slots.end(), [&](const SeenSlot& slot) {
      if (slot.unreadable.empty() || is_past(slot, next)) return false;
      if (has_tail) return !is_own(slot) || slot.unreadable.back().end > next.offset_bytes;
      if ((is_own(slot) || !is_slot_known) && is_unreadable(slot, next.offset_bytes)) return true;
      return next.may_be_elsewhere && slot.header_sequence == 0 && is_unreadable(slot, block_bytes);
    });
  }

  [[nodiscard]] std::vector<Slot> idle_slots(const NextPlace& next) const {
    std::vector<Slot> idle;
    for (Slot slot = 0; slot < seen_.slots.size(); ++slot) {
      const SeenSlot& one = seen_.slots[slot];
      const bool is_unused = one.header_sequence == 0 && one.point_sequence == 0;
      if (is_past(one, next) && (is_unused || one.point_sequence < oldest_used_)) idle.push_back(slot);
    }
    return idle;
  }

  const Survey& seen_;
  const std::uint64_t newest_run_;
  std::uint64_t oldest_used_ = 0;  // The lowest batch sequence number on which the proof of the log's end depends.
};

}  // namespace

std::optional<ProvenEnd> prove_end(const Survey& seen) {
  if (!seen.is_understood || seen.runs.empty()) return std::nullopt;
  return EndProof(seen).run();
}

}  // namespace whitewater::log
