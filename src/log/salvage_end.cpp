// This file determines the last entry, term and vote of a damaged log.
//
// The log is a chain of numbered batches. Every header holds the number of the last batch that was durable when the
// header was written. The header is said to "vouch for" that batch and all earlier ones. A "run" is the lifetime of one
// server process.
//
// The steps are:
// 1. Find the newest batch that was written and vouched for by the same process. No restart can have discarded it.
// 2. Follow the intact batches after it, up to a torn or damaged one.
// 3. Stop there if no header vouches for a later batch, and the term and vote are known. Otherwise skip the damage and
//    repeat step 2.
// 4. Accept the result only if no unreadable block could hide a later batch.
//
// Step 3 resumes only at data from the newest run. Older data after a gap may have been discarded at a restart.
#include <algorithm>

#include "base/assert.hpp"
#include "log/salvage_survey.hpp"

namespace whitewater::log {
namespace {

bool is_unreadable(const SeenSlot& slot, std::uint32_t offset) {
  return std::any_of(slot.unreadable.begin(), slot.unreadable.end(),
                     [offset](const ByteRange& range) { return range.begin <= offset && offset < range.end; });
}

// The place on disk where the next batch would be if the log continued after its last known batch.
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
    // `vouched` is the last durable batch according to the headers of the newest process. An earlier process cannot
    // have got further than that. If one appears to have, the newest headers are lost and the end of the log is
    // unknown.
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

  // Returns whether a restart discarded this batch from the log. After a restart, every new header has a `durable_upto`
  // that covers all recovered batches. So the batch was discarded if a later process wrote a `durable_upto` below the
  // batch's number.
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

  // Finds the position after a damaged part of the log at which reading can resume. Returns the first intact batch or
  // segment header from batch number `sequence` on, or nullopt if there is none. Data from before the member's last
  // restart is ignored.
  [[nodiscard]] std::optional<ChainPoint> point_behind(std::uint64_t sequence) const {
    const auto batch = std::find_if(batches_from(sequence), seen_.batches.end(),
                                    [&](const SeenBatch& b) { return b.is_whole && b.incarnation == newest_run_; });
    const auto header = std::find_if(seen_.headers.lower_bound({sequence, 0}), seen_.headers.end(),
                                     [&](const auto& h) { return h.second.incarnation == newest_run_; });
    if (batch == seen_.batches.end())
      return header == seen_.headers.end() ? std::nullopt : std::optional(header->first);
    return header == seen_.headers.end() ? batch->point : std::min(batch->point, header->first);
  }

  // Returns the term and vote as of the batch at `point`, reading earlier batches if that one does not contain them. It
  // also lowers `oldest_used_` to the oldest batch that is needed to know the vote and the last log entry.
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

  // Returns whether the log files hold any batch or segment header after `end`. Data from before the member's last
  // restart is ignored.
  [[nodiscard]] bool has_tail(ChainPoint end) const {
    return point_behind(end.sequence + 1) ||
           std::any_of(batches_from(end.sequence + 1), seen_.batches.end(),
                       [&](const SeenBatch& batch) { return batch.incarnation == newest_run_; });
  }

  [[nodiscard]] bool has_unreadable_block() const {
    return std::any_of(seen_.slots.begin(), seen_.slots.end(), [](const SeenSlot& s) { return !s.unreadable.empty(); });
  }

  // Returns true if the segment file `slot` is certain to hold no batch at or after `next`. That is the case if the
  // file was never used, or holds an older segment than the one that `next` points into.
  [[nodiscard]] static bool is_past(const SeenSlot& slot, const NextPlace& next) {
    if (slot.header_sequence == 0) return slot.begins_blank && slot.segment_sequence == 0;
    return slot.segment_sequence < next.segment_sequence;
  }

  // Returns whether an unreadable block could hide batches at or after `next`, where the log appears to end. `has_tail`
  // means that part of a later batch was found. Every block after `next` must then be readable, because any of them
  // could hold a header that marks that batch as durable.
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
  // The sequence number of the oldest batch that was needed to determine the log's last entry, term and vote.
  std::uint64_t oldest_used_ = 0;
};

}  // namespace

std::optional<ProvenEnd> prove_end(const Survey& seen) {
  if (!seen.is_understood || seen.runs.empty()) return std::nullopt;
  return EndProof(seen).run();
}

}  // namespace whitewater::log
