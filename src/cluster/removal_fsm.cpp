#include "cluster/removal_fsm.hpp"

#include <algorithm>

namespace whitewater::cluster {
namespace {

// A member that hears from no leader for this long may conclude that it is not in the leader's configuration. A leader
// contacts all its members several times a second.
constexpr base::Duration silence_min = base::seconds(10);
// A longer gap between two calls of on_look() means that this process was suspended or that its clock jumped. A
// suspended process cannot hear a leader, so such a gap restarts the measurement of the time without a leader.
constexpr base::Duration look_gap_max = base::seconds(1);

}  // namespace

void RemovalFsm::on_base(const core::Node& node, const core::Configuration& configuration) {
  was_member_ = configuration.contains(node.id());
}

// Checks whether an applied configuration entry removes this member. Such an entry is conclusive only if this member
// proposed it as the leader. A follower is never sent its own removal, unless it was added again later and is replaying
// the log.
//
// The role cannot identify a removed leader, because the leader steps down once its removal is committed. So check that
// this member has voted for itself, and is absent from the latest configuration. Checking that there is no leader would
// not work, because a leaderless follower can fetch entries from other followers.
void RemovalFsm::on_applied(const core::Node& node, const core::Configuration& configuration) {
  const bool is_member = configuration.contains(node.id());
  const bool is_removed = was_member_ && !is_member && !configuration.is_joint();
  const bool has_led = node.vote() == node.id() && !node.configuration().contains(node.id());
  if (is_removed && has_led) how_ = "it is in the log";
  was_member_ = is_member;
}

void RemovalFsm::on_look(base::Instant now, const core::Node& node) {
  const bool has_listened = looked_at_ && now - *looked_at_ <= look_gap_max;
  looked_at_ = now;
  if (!node.leader().is_zero()) {
    without_leader_since_.reset();
  } else if (!without_leader_since_ || !has_listened) {
    without_leader_since_ = now;
    strangers_.clear();
  }
}

// Concludes that this member was removed if it is missing from a peer's committed configuration. The peer's report
// counts only if its commit index has reached the latest configuration entry in this member's log. This member's own
// commit index is not a good reference, because it stays low after a restart until a leader makes contact.
void RemovalFsm::on_told(base::Instant now, const core::Node& node, const CommittedMembers& told) {
  if (told.members.empty() || told.commit < node.configuration_index()) return;
  const bool names_self = std::any_of(told.members.begin(), told.members.end(),
                                      [&](const core::Member& one) { return one.id == node.id(); });
  if (names_self) return;
  const bool was_named = node.configuration().contains(node.id()) || node.committed_configuration().contains(node.id());
  if (was_named || is_forgotten(now, node, told)) how_ = told.name + " says so";
}

// Returns true if this member holds log entries although the cluster does not list it as a member. It must then start
// over, because a leader adds only members with an empty log.
//
// There are two causes:
// 1. A leader sent entries to this new member, but the entry that added the member was overwritten before it committed.
// 2. This member applied its removal, and was restarted before it could exit.
//
// The entry that adds this member may also still be in flight. To rule that out, most members must have answered this
// member's HELLO, and no leader may have made contact for silence_min. A reachable majority would have elected a leader
// by then, and a leader contacts all its members.
bool RemovalFsm::is_forgotten(base::Instant now, const core::Node& node, const CommittedMembers& told) {
  if (node.log().last_index().is_zero() || !without_leader_since_) return false;
  if (told.commit < node.known_committed()) return false;
  if (node.missing() && told.commit < node.missing()->entry.index) return false;
  strangers_.insert(told.from);
  const auto answering = std::count_if(told.members.begin(), told.members.end(),
                                       [&](const core::Member& one) { return strangers_.contains(one.id); });
  const bool are_most_there = 2 * static_cast<std::size_t>(answering) > told.members.size();
  return are_most_there && now - *without_leader_since_ >= silence_min;
}

}  // namespace whitewater::cluster
