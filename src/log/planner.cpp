// This file implements LogPlanner's inputs, write completions and space accounting. planner_write.cpp builds batches
// and starts new segments, planner_damage.cpp handles damaged files, and planner_overflow.cpp handles segments beyond
// the size budget.
#include "log/planner.hpp"

#include <algorithm>

#include "base/assert.hpp"

namespace whitewater::log {

LogPlanner::LogPlanner(const LogIdentity& identity, Incarnation incarnation, const PlannerLimits& limits,
                       const RecoveredLog& log, std::uint32_t slots, BufferPool& pool)
    : identity_(identity),
      incarnation_(incarnation),
      limits_(limits),
      pool_(pool),
      slots_(slots),
      budget_slots_(limits.segments_max) {
  WW_ASSERT(slots_ >= 1);
  WW_ASSERT(!identity.node.is_zero());
  WW_ASSERT(incarnation_ >= log.next_incarnation);
  WW_ASSERT(limits_.segment_bytes >= segment_bytes_min && limits_.segment_bytes <= segment_bytes_max);
  WW_ASSERT(limits_.segment_bytes % block_bytes == 0);
  WW_ASSERT(limits_.writes_in_flight_max >= 1 && limits_.eager_in_flight_max >= 1);
  limits_.segments_max = std::max(limits_.segments_max, slots_);
  for (Slot slot = 0; slots_ > budget_slots_ && slot < budget_slots_; ++slot) counting_overflow_.insert(slot);

  last_index_ = placed_index_ = log.last_index;
  terms_ = log.terms;
  placed_term_ = terms_.term_at(last_index_);
  released_ = log.first_index.prev();
  placed_hard_state_ = durable_hard_state_ = log.hard_state;
  index_ = log.index;
  next_sequence_ = log.next_sequence;
  durable_sequence_ = next_sequence_ - 1;
  chain_ = log.chain;
  next_segment_sequence_ = log.next_segment_sequence;
  tail_offset_ = log.tail_offset_bytes;
  for (const auto& segment : log.live) {
    WW_ASSERT(segment.slot < slots_);
    live_.push_back({segment.slot, segment.sequence, segment.max_index, segment.last_sequence, segment.end_bytes});
  }
  for (Slot slot = 0; slot < slots_; ++slot) {
    const bool is_live =
        std::any_of(live_.begin(), live_.end(), [slot](const LiveSegment& segment) { return segment.slot == slot; });
    if (!is_live) free_.push_back(slot);
  }
  first_live_ = announced_first_live_ = live_.empty() ? 0 : live_.front().sequence;
  // Write the first segment's header right away, so that the first append does not have to wait for it.
  if (live_.empty()) {
    const bool has_started = start_roll();
    WW_ASSERT(has_started);
  }
  // If the log is full at startup, let it exceed its size budget so that it can still store a new leader's first entry.
  // After all members restart, none knows the commit index until that entry is committed, and until then none can
  // discard entries to make room.
  if (is_full()) {
    const auto in_use = static_cast<std::uint32_t>(live_.size());
    const std::uint32_t wanted = std::min(in_use + limits_.reserve_segments + 1, segment_files_max);
    limits_.segments_max = std::max(limits_.segments_max, wanted);
  }
  maybe_grow();
}

void LogPlanner::on_append(LogAppend append) {
  WW_ASSERT(append.token > last_token_);
  last_token_ = append.token;
  if (append.hard_state) push(*append.hard_state, small_record_bytes);
  if (append.reset) {
    WW_ASSERT(append.reset->next_index > released_);
    last_index_ = append.reset->next_index.prev();
    terms_.reset(last_index_, append.reset->prev_term);
    push(*append.reset, small_record_bytes);
  }
  if (!append.entries.empty() && append.entries.front().index <= last_index_) {
    const Index from = append.entries.front().index;
    // The entries up to `released_` have been applied, so they are committed and must never be replaced (hazard S19).
    WW_ASSERT_MSG(from > released_, "a truncation reaches released entries");
    const TruncateRecord record{from, terms_.term_at(from.prev())};
    terms_.truncate_from(from, record.prev_term);
    last_index_ = from.prev();
    push(record, small_record_bytes);
  }
  for (auto& entry : append.entries) {
    WW_ASSERT_MSG(entry.index == last_index_.next(), "entries are not contiguous");
    WW_ASSERT_MSG(entry.payload.size_bytes() <= entry_payload_bytes_max(), "an entry is over the limit");
    terms_.append(entry.index, entry.term);
    last_index_ = entry.index;
    const std::size_t bytes = record_bytes(entry);
    push(std::move(entry), bytes);
  }
  push(TokenMark{append.token}, 0);
  pump();
}

void LogPlanner::push(Item item, std::size_t bytes) {
  queue_.push_back(std::move(item));
  queued_bytes_ += bytes;
}

void LogPlanner::on_release(Index upto) {
  released_ = std::max(released_, std::min(upto, last_index_));
  advance_first_live();
  // A segment is freed only when the entries up to the highest index ever written to it have been discarded. After a
  // truncation, that index can be beyond the end of the log. The log must then reach that index again before it can
  // free the segment. So let a full log grow by one segment.
  if (!live_.empty() && is_full() && released_.next() >= last_index_ && live_.front().max_index > last_index_) {
    limits_.segments_max = std::max(limits_.segments_max, std::min(slots_ + 1, segment_files_max));
  }
  pump();
}

void LogPlanner::on_write_done(std::uint64_t op_id) {
  if (roll_ && roll_->op_id == op_id) {
    finish_roll();
  } else {
    const auto batch = std::find_if(in_flight_.begin(), in_flight_.end(),
                                    [op_id](const BatchInFlight& b) { return b.op_id == op_id; });
    WW_ASSERT_MSG(batch != in_flight_.end(), "a completion of no write in flight");
    WW_ASSERT(!batch->is_done);
    batch->is_done = true;
    pool_.release(std::move(batch->buffer));
    advance_durable();
  }
  pump();
  check_basic();
}

// Advances the durable position over the contiguous prefix of completed batches. A completed batch does not count as
// durable while an earlier one is still in flight.
void LogPlanner::advance_durable() {
  std::uint64_t durable_first_live = 0;
  while (!in_flight_.empty() && in_flight_.front().is_done) {
    const BatchInFlight& batch = in_flight_.front();
    WW_ASSERT(batch.sequence == durable_sequence_ + 1);
    durable_sequence_ = batch.sequence;
    durable_first_live = batch.first_live;
    durable_hard_state_ = batch.hard_state;
    const auto segment = std::find_if(live_.rbegin(), live_.rend(),
                                      [&](const LiveSegment& s) { return s.sequence == batch.segment_sequence; });
    WW_ASSERT(segment != live_.rend());
    segment->durable_bytes = batch.end_bytes;
    in_flight_.pop_front();
  }
  while (!waiting_tokens_.empty() && waiting_tokens_.front().sequence <= durable_sequence_) {
    durable_token_ = waiting_tokens_.front().token;
    waiting_tokens_.pop_front();
  }
  // A released segment file may be reused once a durable batch records that it is no longer needed. From then on,
  // recovery does not mistake a torn header in that file for damage.
  while (!released_slots_.empty() && released_slots_.front().sequence < durable_first_live) {
    const Slot slot = released_slots_.front().slot;
    (is_damaged(slot) ? to_remake_ : free_).push_back(slot);
    released_slots_.pop_front();
  }
  advance_first_live();
}

void LogPlanner::advance_first_live() {
  while (live_.size() > 1 && needed_upto(live_.front()) <= released_ &&
         live_.front().last_sequence <= durable_sequence_) {
    released_slots_.push_back({live_.front().slot, live_.front().sequence});
    live_.pop_front();
    first_live_ = live_.front().sequence;
  }
  if (!live_.empty()) index_.drop_segments_before(first_live_);
  const Index first = first_index();
  if (first > terms_.boundary() && first <= last_index_.next()) terms_.drop_before(first);
}

void LogPlanner::on_segment_added(Slot slot) {
  WW_ASSERT(growing_);
  growing_ = false;
  if (slot == slots_) {
    ++slots_;
    limits_.segments_max = std::max(limits_.segments_max, slots_);
  } else {
    WW_ASSERT(!to_remake_.empty() && to_remake_.front() == slot);
    to_remake_.pop_front();
    damaged_.erase(slot);
  }
  free_.push_back(slot);
  pump();
}

void LogPlanner::on_segment_add_failed(Slot slot) {
  WW_ASSERT(growing_);
  WW_ASSERT(slot == slots_ || is_damaged(slot));
  growing_ = false;
  growth_refused_ = true;
  room_to_grow_ = 0;
}

void LogPlanner::on_growth_retry() {
  growth_refused_ = false;
  maybe_grow();
}

void LogPlanner::maybe_grow() {
  if (growing_ || growth_refused_) return;
  if (!to_remake_.empty()) {
    growing_ = true;
    output_.grow = to_remake_.front();
    return;
  }
  // Exceed the size budget by one segment in two cases where the log could otherwise never free any space:
  // - The log must leave its current segment, for example because that segment is damaged.
  // - The log has no entry of the current term yet. Without one, older entries cannot be committed and discarded.
  const bool awaits_first_entry = terms_.term_at(last_index_) < placed_hard_state_.term && released_slots_.empty();
  if ((must_leave_segment() || awaits_first_entry) && free_.empty() && slots_ < segment_files_max) {
    limits_.segments_max = std::max(limits_.segments_max, slots_ + 1);
  } else if (free_.size() + released_slots_.size() >= limits_.free_segments_min) {
    return;
  }
  if (slots_ >= slots_allowed()) return;
  growing_ = true;
  output_.grow = slots_;
}

void LogPlanner::take_output(PlannerOutput& out) {
  out.writes.clear();
  out.grow.reset();
  std::swap(out, output_);
}

Index LogPlanner::first_index() const { return index_.empty() ? placed_index_.next() : index_.first(); }

std::optional<BatchRef> LogPlanner::locate(Index index) const {
  const BatchRef* ref = index_.locate(index);
  if (ref == nullptr || ref->sequence > durable_sequence_ || is_batch_damaged(*ref)) return std::nullopt;
  return *ref;
}

std::size_t LogPlanner::entry_payload_bytes_max() const {
  // An entry must fit into one segment, in a batch of its own. Two blocks of the segment are not available: the first
  // holds the segment header, and the last is reserved for a batch without entries.
  const std::size_t room = limits_.segment_bytes - 2 * block_bytes - empty_batch_bytes;
  return std::min(core::entry_payload_bytes_max, room - entry_record_bytes);
}

std::uint64_t LogPlanner::available_bytes() const { return available_bytes_with(segments_to_come()); }

// Returns the free bytes in the existing segment files, which a follower reports to the leader. If those files are full
// but more can be created, it returns 1. A report of 0 would stop all proposals, while 1 lets the leader send them one
// at a time.
std::uint64_t LogPlanner::certain_bytes() const {
  return std::max<std::uint64_t>(available_bytes_with(0), available_bytes() > 0 ? 1 : 0);
}

// Returns a conservative estimate of the log's free space, assuming that `new_segments` files are added. A batch cannot
// span segments, so the end of each segment may be wasted. The estimate subtracts ordinary_batch_bytes_max from each
// segment, but at most half of its size.
std::uint64_t LogPlanner::available_bytes_with(std::uint32_t new_segments) const {
  const std::uint64_t usable = limits_.segment_bytes - 2 * block_bytes;
  const std::uint64_t packing = usable - std::min<std::uint64_t>(ordinary_batch_bytes_max, usable / 2);
  const std::uint64_t reserve = limits_.reserve_segments;
  const std::uint64_t whole = free_.size() + (roll_ ? 1U : 0U) + new_segments;
  std::uint64_t bytes = whole > reserve ? (whole - reserve) * packing : 0;
  // `reserve` empty segments are kept for elections and configuration changes. Count the free space in the current
  // segment only if that reserve is complete.
  if (whole >= reserve && !live_.empty() && !roll_) bytes += tail_room_bytes();
  const std::uint64_t queued = queued_bytes_ == 0 ? 0 : queued_bytes_ + queued_bytes_ / 8 + block_bytes;
  return bytes > queued ? bytes - queued : 0;
}

std::uint64_t LogPlanner::reserve_bytes() const {
  // The minimum number of disk blocks that stay free even in a full log. They are enough for the terms, votes and no-op
  // entries of a few elections.
  constexpr std::uint64_t upkeep_blocks_min = 12;
  if (stalled_) return 0;
  const std::uint64_t usable = limits_.segment_bytes - 2 * block_bytes;
  // The reserve is one empty segment, or the rest of the current segment if no empty one is available. The two are not
  // added up, because a large entry may skip the rest of the current segment.
  std::uint64_t bytes = usable;
  if (free_.empty() && !roll_ && segments_to_come() == 0) bytes = live_.empty() ? 0 : tail_room_bytes();
  const std::uint64_t kept = std::max<std::uint64_t>(usable / 8, upkeep_blocks_min * block_bytes);
  return bytes - std::min(bytes, kept + queued_bytes_ + queued_bytes_ / 8);
}

bool LogPlanner::is_full(std::size_t bytes) const {
  if (stalled_ && segments_to_come() == 0) return true;
  return available_bytes() < round_up_to_block(bytes + empty_batch_bytes + entry_record_bytes);
}

// Returns how many more segment files the log can expect to get. They count as available space, so that a burst of
// appends that outpaces file creation waits instead of being rejected.
std::uint32_t LogPlanner::segments_to_come() const {
  return std::min(room_to_grow_, slots_allowed() - slots_ + static_cast<std::uint32_t>(to_remake_.size()));
}

std::uint32_t LogPlanner::tail_room_bytes() const {
  // Keep the segment's last block free for an empty batch. Old segment files can be reused only after a batch header
  // has recorded that they are obsolete. Even a full log must be able to write that header.
  const std::uint32_t end = limits_.segment_bytes - block_bytes;
  return tail_offset_ < end ? end - tail_offset_ : 0;
}

void LogPlanner::check_basic() const {
  WW_ASSERT(in_flight_.size() <= limits_.writes_in_flight_max);
  WW_ASSERT(durable_sequence_ + in_flight_.size() + 1 == next_sequence_);
  WW_ASSERT(durable_token_ <= last_token_);
  WW_ASSERT(live_.size() + free_.size() + released_slots_.size() + to_remake_.size() + (roll_ ? 1U : 0U) == slots_);
  WW_ASSERT(to_remake_.size() <= damaged_.size());
}

std::string LogPlanner::describe() const {
  std::string text =
      "log{last " + std::to_string(last_index_.value) + ", durable token " + std::to_string(durable_token_);
  text += ", sequence " + std::to_string(durable_sequence_) + " durable of " + std::to_string(next_sequence_ - 1);
  text += ", in flight " + std::to_string(in_flight()) + ", queued " + std::to_string(queued_bytes_) + " bytes";
  text += ", segments " + std::to_string(live_.size()) + " live " + std::to_string(free_.size()) + " free of " +
          std::to_string(slots_);
  if (!live_.empty()) text += ", first live " + std::to_string(first_live_);
  if (!damaged_.empty()) text += ", " + std::to_string(damaged_.size()) + " damaged";
  if (stalled_) text += ", stalled for space";
  return text + "}";
}

}  // namespace whitewater::log
