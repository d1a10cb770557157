// This file implements how LogPlanner handles damaged segment files, and the queries that the scrub and the repair use.
// A damaged segment stays in the log until its entries are no longer needed, as an intact one does. Its file is then
// recreated before it is reused.
#include <algorithm>

#include "base/assert.hpp"
#include "log/planner.hpp"

namespace whitewater::log {
namespace {

void add_range(std::vector<ByteRange>& ranges, ByteRange added) {
  if (added.begin >= added.end) return;
  for (ByteRange& range : ranges) {
    if (added.begin > range.end || added.end < range.begin) continue;
    range = {std::min(range.begin, added.begin), std::max(range.end, added.end)};
    return;
  }
  ranges.push_back(added);
}

}  // namespace

bool LogPlanner::on_segment_damaged(Slot slot, std::optional<ByteRange> range) {
  WW_ASSERT(slot < slots_);
  const auto [known, is_new] = damaged_.try_emplace(slot);
  const auto live = std::find_if(live_.begin(), live_.end(), [slot](const LiveSegment& s) { return s.slot == slot; });
  // Limit the damaged range to what is durable now, because batches that are written later are not affected.
  if (range && live != live_.end()) add_range(known->second, {range->begin, std::min(range->end, live->durable_bytes)});
  if (std::erase(free_, slot) > 0) to_remake_.push_back(slot);
  advance_first_live();
  pump();
  check_basic();
  return is_new;
}

bool LogPlanner::is_tail_damaged() const { return !live_.empty() && is_damaged(live_.back().slot); }

bool LogPlanner::is_batch_damaged(const BatchRef& ref) const {
  const auto known = damaged_.find(ref.slot);
  if (known == damaged_.end()) return false;
  return std::any_of(known->second.begin(), known->second.end(), [&](const ByteRange& range) {
    return range.begin < ref.offset_bytes + ref.length_bytes && ref.offset_bytes < range.end;
  });
}

bool LogPlanner::is_damage_unannounced() const {
  return std::any_of(released_slots_.begin(), released_slots_.end(), [this](const ReleasedSlot& released) {
    return released.sequence >= announced_first_live_ && is_damaged(released.slot);
  });
}

// Returns whether the log should move to a new segment although no append requires it, for example because the current
// one is damaged. The move has to wait for a free segment file. Until then, appends continue in the current segment,
// because a full volume must not prevent the member from voting.
bool LogPlanner::must_leave_segment() const {
  if (roll_) return false;
  const bool has_marker_block = tail_offset_ + block_bytes <= limits_.segment_bytes;
  // Switch to a new segment if the current one is damaged. Also switch if there is no room for the empty batch that
  // marks old segment files as reusable. Waiting for the next append would not help, because a full log accepts none.
  return is_tail_damaged() || (!has_marker_block && wants_marker());
}

// Returns the index up to which entries must be discarded before `segment` can be freed. Normally this is the highest
// index ever written to the segment.
//
// After a truncation, that index can lie beyond the end of the log. An idle log could then never free the segment, nor
// replace a damaged file. So while any file is damaged, truncated entries are ignored. The truncation must be durable
// first, or a crash could bring them back.
Index LogPlanner::needed_upto(const LiveSegment& segment) const {
  if (damaged_.empty() || superseding_sequence_ > durable_sequence_) return segment.max_index;
  const auto& refs = index_.refs();
  const auto behind = std::partition_point(
      refs.begin(), refs.end(), [&](const BatchRef& ref) { return ref.segment_sequence <= segment.sequence; });
  return behind == refs.begin() ? Index(0) : std::prev(behind)->last;
}

// Returns the index up to which entries must be discarded to free every damaged segment. Segments are freed in order,
// so this includes the entries of all earlier segments.
Index LogPlanner::damaged_upto() const {
  if (damaged_.empty()) return Index(0);
  Index needed;
  Index upto;
  for (const LiveSegment& segment : live_) {
    needed = std::max(needed, needed_upto(segment));
    if (is_damaged(segment.slot)) upto = needed;
  }
  return std::min(upto, last_index_);
}

// Returns the index up to which index_ and terms_ describe the same entries. They can differ after it, because terms_
// already reflects truncations and resets that are still queued.
Index LogPlanner::settled_upto() const {
  Index upto = placed_index_;
  for (const Item& item : queue_) {
    if (std::holds_alternative<LogReset>(item)) return Index(0);
    if (const auto* record = std::get_if<TruncateRecord>(&item)) upto = std::min(upto, record->from.prev());
  }
  return upto;
}

std::vector<EntrySpan> LogPlanner::spans() const {
  std::vector<EntrySpan> spans;
  const Index settled = settled_upto();
  const auto& runs = terms_.runs();
  auto next_run = runs.begin();
  for (const BatchRef& ref : index_.refs()) {
    if (ref.sequence > durable_sequence_) break;
    if (is_batch_damaged(ref)) continue;
    const Index end = std::min(ref.last, settled);
    for (Index first = ref.first; first <= end; first = spans.back().last.next()) {
      while (next_run != runs.end() && next_run->first <= first) ++next_run;
      WW_ASSERT(next_run != runs.begin());
      const Term term = std::prev(next_run)->term;
      const Index last = next_run == runs.end() ? end : std::min(end, next_run->first.prev());
      if (!spans.empty() && spans.back().term == term && spans.back().last.next() == first) {
        spans.back().last = last;
      } else {
        spans.push_back({first, last, term, terms_.term_at(first.prev())});
      }
    }
  }
  return spans;
}

std::vector<SegmentUse> LogPlanner::uses() const {
  std::vector<SegmentUse> uses;
  for (const Slot slot : free_) uses.push_back({slot, 0, 0});
  for (const ReleasedSlot& released : released_slots_) {
    if (!is_damaged(released.slot)) uses.push_back({released.slot, 0, 0});
  }
  for (const LiveSegment& segment : live_) uses.push_back({segment.slot, segment.sequence, segment.durable_bytes});
  return uses;
}

}  // namespace whitewater::log
