// This file implements how LogPlanner turns appends into writes: which queued items form a batch, where the batch is
// written, and how the log moves to the next segment.
#include <algorithm>

#include "base/assert.hpp"
#include "log/planner.hpp"

namespace whitewater::log {
namespace {

template <class... Ts>
struct Overloaded : Ts... {
  using Ts::operator()...;
};
template <class... Ts>
Overloaded(Ts...) -> Overloaded<Ts...>;

}  // namespace

void LogPlanner::pump() {
  stalled_ = false;
  for (;;) {
    take_leading_marks();
    if (must_leave_segment() && in_flight_.size() < limits_.writes_in_flight_max && leave_segment()) break;
    if (roll_ || !may_write_now()) break;
    const Plan plan = plan_batch();
    if (plan.is_blocked_by_space) {
      if (leave_segment()) break;
      // No segment file is free. Write an empty batch whose header marks the obsolete files as reusable. Appends always
      // leave the segment's last block free for this batch.
      const bool has_marker_block = tail_offset_ + block_bytes <= limits_.segment_bytes;
      if (wants_marker() && has_marker_block && in_flight_.empty()) {
        write_batch(Plan{});
        continue;
      }
      stalled_ = true;
      break;
    }
    write_batch(plan);
  }
  maybe_grow();
}

void LogPlanner::seal() {
  if (news_sequence_ <= vouched_sequence_ || !queue_.empty() || in_flight() > 0) return;
  if (available_bytes() < 2 * std::uint64_t{block_bytes}) return;
  WW_ASSERT(news_sequence_ <= durable_sequence_);
  if (tail_room_bytes() > 0) {
    write_batch(Plan{});
  } else if (free_.size() > limits_.reserve_segments) {
    // The segment has no room for an empty batch, so start the next segment. Like a batch header, the new segment
    // header confirms to recovery that all earlier batches are durable.
    const bool has_started = start_roll();
    WW_ASSERT(has_started);
    maybe_grow();
  }
  check_basic();
}

// Removes the TokenMark items, each of which marks the end of one append, from the front of `queue_`. The records of
// those appends have all been submitted, so the appends are durable as soon as the newest batch is.
void LogPlanner::take_leading_marks() {
  while (!queue_.empty() && std::holds_alternative<TokenMark>(queue_.front())) {
    const std::uint64_t token = std::get<TokenMark>(queue_.front()).token;
    queue_.pop_front();
    if (next_sequence_ - 1 <= durable_sequence_) {
      durable_token_ = token;
    } else {
      waiting_tokens_.push_back({next_sequence_ - 1, token});
    }
  }
}

// Implements group commit without a timer. If no write is in flight, the queued records are written at once. Otherwise
// they wait until they fill a batch or the write in flight completes.
bool LogPlanner::may_write_now() const {
  if (in_flight_.size() >= limits_.writes_in_flight_max) return false;
  // With nothing queued, the only possible write is an empty batch. Its header tells recovery to ignore the obsolete
  // segments, so that their files can be reused. This batch may use the segment's last block, which appends must leave
  // free. Without that block, a full log would stay full.
  if (queue_.empty()) {
    return wants_marker() && in_flight_.empty() && tail_offset_ + block_bytes <= limits_.segment_bytes;
  }
  if (in_flight_.size() < limits_.eager_in_flight_max) return true;
  return queued_bytes_ + empty_batch_bytes >= limits_.group_bytes_max;
}

// Returns whether the log should write an empty batch now. Obsolete segment files become reusable only after a batch
// header has recorded them as obsolete. That normally waits for the next append. It is urgent if free files are running
// out, or if an obsolete file is damaged.
bool LogPlanner::wants_marker() const {
  return announced_first_live_ < first_live_ && (free_.size() < limits_.free_segments_min || is_damage_unannounced());
}

LogPlanner::Plan LogPlanner::plan_batch() const {
  Plan plan;
  const std::size_t room = tail_room_bytes();
  std::size_t bytes = empty_batch_bytes;
  for (const auto& item : queue_) {
    const auto* entry = std::get_if<core::Entry>(&item);
    std::size_t item_bytes = small_record_bytes;
    if (entry != nullptr) item_bytes = record_bytes(*entry);
    if (std::holds_alternative<TokenMark>(item)) item_bytes = 0;
    // A truncation or reset must precede all entries of its batch, so that the batch's entries form one contiguous
    // range.
    const bool supersedes = std::holds_alternative<TruncateRecord>(item) || std::holds_alternative<LogReset>(item);
    if (supersedes && plan.entries > 0) break;
    const bool is_over_group = bytes + item_bytes > limits_.group_bytes_max;
    if (is_over_group && plan.entries > 0) break;
    if (bytes + item_bytes > ordinary_batch_bytes_max && plan.records > 0) break;
    if (round_up_to_block(bytes + item_bytes) > room) {
      plan.is_blocked_by_space = plan.records == 0;
      break;
    }
    bytes += item_bytes;
    ++plan.items;
    if (item_bytes > 0) ++plan.records;
    if (entry != nullptr) ++plan.entries;
  }
  plan.payload_bytes = bytes - empty_batch_bytes;
  return plan;
}

void LogPlanner::write_batch(const Plan& plan) {
  WW_ASSERT(!live_.empty());
  const std::uint32_t added_records = restating_records + (plan.closes_segment ? 1U : 0U);
  const std::size_t payload_bytes = added_records * small_record_bytes + plan.payload_bytes;
  const auto length = static_cast<std::uint32_t>(round_up_to_block(sizeof(BatchHeader) + payload_bytes));
  WW_ASSERT(length <= batch_bytes_max);
  WW_ASSERT(tail_offset_ + length <= limits_.segment_bytes);
  Buffer buffer = pool_.acquire(length);

  BatchHeader header;
  header.length_bytes = length;
  header.payload_bytes = static_cast<std::uint32_t>(payload_bytes);
  header.segment_sequence = live_.back().sequence;
  header.offset_bytes = tail_offset_;
  header.record_count = added_records + plan.records;
  header.sequence = next_sequence_++;
  header.durable_upto = vouched_sequence_ = durable_sequence_;
  header.first_live = announced_first_live_ = first_live_;
  header.incarnation = incarnation_.value;
  header.prev_crc = chain_;
  RecordWriter writer(buffer.data + sizeof header);
  const TruncateRecord position{placed_index_.next(), placed_term_};
  writer.put(placed_hard_state_);
  writer.put(position);
  if (plan.closes_segment) writer.put(position);
  put_items(plan, header, writer);
  WW_ASSERT(writer.position() == buffer.data + sizeof header + payload_bytes);
  WW_ASSERT(header.entry_count == plan.entries);
  chain_ = seal_batch(header, identity_.log_id, buffer.data);

  place_entries(header);
  const std::uint64_t op_id = next_op_id_++;
  output_.writes.push_back({op_id, live_.back().slot, tail_offset_, {buffer.data, length}});
  tail_offset_ += length;
  in_flight_.push_back({op_id, header.sequence, header.first_live, header.segment_sequence, tail_offset_,
                        placed_hard_state_, std::move(buffer)});
  if (plan.records > 0) news_sequence_ = header.sequence;
  ++batches_written_;
}

void LogPlanner::put_items(const Plan& plan, BatchHeader& header, RecordWriter& writer) {
  const auto put_entry = [&](const core::Entry& entry) {
    writer.put(entry);
    if (header.entry_count++ == 0) header.first_index = entry.index.value;
    header.last_term = entry.term.value;
    placed_index_ = entry.index;
    placed_term_ = entry.term;
  };
  for (std::size_t i = 0; i < plan.items; ++i) {
    std::visit(Overloaded{[&](const core::HardState& state) {
                            writer.put(state);
                            placed_hard_state_ = state;
                            queued_bytes_ -= small_record_bytes;
                          },
                          [&](const TruncateRecord& record) {
                            writer.put(record);
                            placed_index_ = record.from.prev();
                            placed_term_ = record.prev_term;
                            index_.truncate_from(record.from);
                            superseding_sequence_ = header.sequence;
                            queued_bytes_ -= small_record_bytes;
                          },
                          [&](const LogReset& record) {
                            writer.put(record);
                            placed_index_ = record.next_index.prev();
                            placed_term_ = record.prev_term;
                            index_.clear();
                            superseding_sequence_ = header.sequence;
                            queued_bytes_ -= small_record_bytes;
                          },
                          [&](const core::Entry& entry) {
                            put_entry(entry);
                            queued_bytes_ -= record_bytes(entry);
                          },
                          [&](const TokenMark& mark) { waiting_tokens_.push_back({header.sequence, mark.token}); }},
               queue_.front());
    queue_.pop_front();
  }
}

void LogPlanner::place_entries(const BatchHeader& header) {
  LiveSegment& segment = live_.back();
  segment.last_sequence = header.sequence;
  if (header.entry_count == 0) return;
  const Index first(header.first_index);
  const Index last(header.first_index + header.entry_count - 1);
  segment.max_index = std::max(segment.max_index, last);
  index_.add({first, last, header.sequence, segment.sequence, segment.slot, header.offset_bytes, header.length_bytes});
}

// Moves the log to a new segment, or returns false if no file is free. If the old segment is not full, it first gets an
// empty batch that marks it as closed. Recovery thus knows that a segment has no successor unless it is full or closed.
bool LogPlanner::leave_segment() {
  if (free_.empty()) return false;
  if (tail_room_bytes() > 0) write_batch(Plan{.closes_segment = true});
  return start_roll();
}

// Starts a new segment by submitting the write of its header, or returns false if no file is free.
//
// No batch is written to the segment until the header is durable. Recovery relies on this order when it finds a torn
// header.
//
// Batches of the previous segment may still be in flight. If a crash loses one of them, the header's `prev_crc` does
// not match, and recovery ignores the new segment.
bool LogPlanner::start_roll() {
  WW_ASSERT(!roll_);
  if (free_.empty()) return false;
  const Slot slot = take_free_slot();

  SegmentHeader header;
  header.slot = slot;
  header.cluster_id = identity_.cluster.value;
  header.node_id = identity_.node.value;
  header.log_id = identity_.log_id;
  header.sequence = next_segment_sequence_++;
  header.prev_sequence = live_.empty() ? 0 : live_.back().sequence;
  header.first_live = live_.empty() ? header.sequence : first_live_;
  header.incarnation = incarnation_.value;
  header.base_index = placed_index_.next().value;
  header.base_prev_term = placed_term_.value;
  header.first_batch_sequence = next_sequence_;
  header.durable_upto = vouched_sequence_ = durable_sequence_;
  header.term = placed_hard_state_.term.value;
  header.vote = placed_hard_state_.vote.value;
  header.segment_bytes = limits_.segment_bytes;
  header.prev_crc = chain_;
  // Record the number of segment files, so that startup can detect lost ones. If the files beyond the size budget are
  // ready to be deleted, leave them out.
  header.slot_count = is_overflow_unused() && free_slots_in_budget() > 0 ? budget_slots_ : slots_;
  if (header.slot_count > budget_slots_ && slot < budget_slots_) counting_overflow_.insert(slot);

  Buffer buffer = pool_.acquire(block_bytes);
  seal_segment_header(header, buffer.data);
  const std::uint64_t op_id = next_op_id_++;
  output_.writes.push_back({op_id, slot, 0, {buffer.data, block_bytes}});
  roll_.emplace(Roll{op_id, {slot, header.sequence, Index(0), 0}, std::move(buffer), header.slot_count});
  return true;
}

void LogPlanner::finish_roll() {
  WW_ASSERT(roll_.has_value());
  live_.push_back(roll_->segment);
  if (roll_->slot_count <= budget_slots_) counting_overflow_.erase(roll_->segment.slot);
  pool_.release(std::move(roll_->buffer));
  roll_.reset();
  tail_offset_ = block_bytes;
  if (live_.size() == 1) first_live_ = announced_first_live_ = live_.front().sequence;
  advance_first_live();
}

}  // namespace whitewater::log
