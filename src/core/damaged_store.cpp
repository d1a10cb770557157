// A member whose store is damaged keeps running with only its log (docs/decisions/0022). It votes and acknowledges
// entries, but it applies nothing and does not lead. A repair installs a new store, whose applied index may lie
// anywhere in the log. The entries after that index are then applied again, and are read from disk if they are no
// longer in memory.
#include <algorithm>

#include "base/assert.hpp"
#include "core/node.hpp"

namespace whitewater::core {

void Node::on_store_damaged(base::Instant now) {
  WW_ASSERT(now >= now_);
  now_ = now;
  is_store_damaged_ = true;
  read_back_.clear();
  if (role_ == Role::leader) {
    leave_damaged_store();
  } else if (role_ != Role::follower) {
    become_follower(hard_state_.term, NodeId{});
  }
}

// Gives up the leadership because the store is damaged: first by a leadership transfer, and otherwise by stepping down.
// Unlike a leader with a stalled disk, this leader steps down even if there is no successor, because it cannot answer
// clients.
void Node::leave_damaged_store() {
  WW_ASSERT(role_ == Role::leader);
  if (transfer_target_) return;
  if (std::exchange(has_tried_to_hand_over_, true) || !transfer_leadership(now_)) {
    become_follower(hard_state_.term, NodeId{});
  }
}

bool Node::holds_only_copy() const {
  const Configuration& members = configuration();
  if (members.is_joint() || members.voters.size() != 1) return false;
  return members.learners.empty() ||
         (members.is_voter(options_.id) && std::ranges::none_of(members.learners, [this](const Member& learner) {
            const auto progress = progress_.find(learner.id);
            return acknowledged_.of(learner.id) || (progress != progress_.end() && !progress->second.match().is_zero());
          }));
}

bool Node::can_apply_behind(Index index, Term term) const {
  return index.next() >= log_.first_index() && log_.matches(index, term);
}

void Node::on_store_mended(base::Instant now, SnapshotPoint point) {
  WW_ASSERT(now >= now_);
  now_ = now;
  WW_ASSERT(role_ != Role::leader);
  if (!can_apply_behind(point.index, point.term)) {
    if (point.term > hard_state_.term) become_follower(point.term, NodeId{});
    return install_snapshot(now, std::move(point));
  }
  set_committed(point.index);
  if (point.index >= configurations_.front().index) {
    configurations_.front() = {point.index, normalized(std::move(point.configuration))};
  }
  resume_apply(point.index);
}

void Node::resume_apply(Index applied) {
  applied_ = applied;
  if (std::exchange(is_store_damaged_, false)) whole_at_ = committed_;
  has_lone_damage_ = has_unreadable_entry_ = false;
  read_back_.clear();
}

void Node::on_read_back(std::vector<Entry> entries) {
  if (!std::exchange(is_reading_back_, false) || is_store_damaged_) return;
  // Ignore these log entries if they do not start right after the applied index. That happens if a repair has replaced
  // the store while they were being read from disk.
  if (reading_back_from_ != applied_.next()) return;
  has_unreadable_entry_ = entries.empty();
  read_back_ = std::move(entries);
}

void Node::fill_read_back(Output& output) {
  if (read_back_.empty()) {
    if (waits_for_own_log()) return;
    is_reading_back_ = true;
    reading_back_from_ = applied_.next();
    output.log_reads.push_back({options_.id, applied_.next(), options_.append_bytes_max});
    return;
  }
  for (Entry& entry : std::exchange(read_back_, {})) {
    // The read from disk may have returned uncommitted entries that have been replaced since. Stop at the first entry
    // that is not committed or no longer matches the log.
    if (entry.index > committed_ || !log_.matches(entry.index, entry.term)) break;
    WW_ASSERT(entry.index == applied_.next());
    applied_ = entry.index;
    // A member normally gets its Raft configuration from its store at startup. If the store was damaged, the member may
    // have started with an outdated configuration. So adopt any newer configuration entry that is read back from the
    // on-disk log.
    if (entry.type == EntryType::configuration && entry.index > configurations_.front().index) {
      auto configuration = decode_configuration(entry.payload.view());
      WW_ASSERT(configuration.has_value());
      configurations_.front() = {entry.index, normalized(std::move(*configuration))};
    }
    output.committed.push_back(std::move(entry));
  }
}

}  // namespace whitewater::core
