#include "cluster/removal_fsm.hpp"

#include <algorithm>

namespace whitewater::cluster {
namespace {

// A member that hears from no leader for this long may conclude that it is not in the leader's configuration. A leader
// contacts all its members several times a second.
constexpr base::Duration silence_min = base::seconds(10);
// A longer gap between two calls of on_look() means that the process was suspended or that its clock jumped. It could
// not hear a leader during that gap, so the time without a leader is counted anew.
constexpr base::Duration look_gap_max = base::seconds(1);

}  // namespace

void RemovalFsm::on_base(const core::Node& node, const core::Configuration& configuration) {
  was_member_ = configuration.contains(node.id());
}

// Checks whether an applied configuration entry removes this member. That is conclusive only for a leader that has
// removed itself. A removed follower is never sent the entry that removes it. So a follower that applies such an entry
// has been added again since, and is replaying the log.
//
// A leader steps down once its removal is committed, so its role does not identify it here. Its stored vote does,
// because every leader has voted for itself. In addition, its latest configuration must not contain it. The absence of
// a leader would prove nothing, because a follower can also fetch entries from other followers.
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

// Concludes that this member has been removed if a peer reports an up-to-date committed configuration that does not
// contain it. The report is up to date if the peer's commit index has reached the latest configuration entry in this
// member's log. This member need not know that entry to be committed, because after a restart it learns the commit
// index only from a leader.
void RemovalFsm::on_told(base::Instant now, const core::Node& node, const CommittedMembers& told) {
  if (told.members.empty() || told.commit < node.configuration_index()) return;
  const bool names_self = std::any_of(told.members.begin(), told.members.end(),
                                      [&](const core::Member& one) { return one.id == node.id(); });
  if (names_self) return;
  const bool was_named = node.configuration().contains(node.id()) || node.committed_configuration().contains(node.id());
  if (was_named || is_forgotten(now, node, told)) how_ = told.name + " says so";
}

// Returns true if this member holds log entries, but the cluster does not know it as a member. It then has to start
// over, because a leader only adds members with an empty log.
//
// This can happen because a leader sends its log or a snapshot to a new member before the entry that adds the member is
// committed. If another leader overwrites that entry, no configuration has ever contained the member. It also happens
// to a member that applied its removal and was restarted before it could exit.
//
// The entry that adds this member may still be in flight. To rule that out, the function waits until most members
// answer this member's HELLO, and yet no leader has contacted it for silence_min. A reachable majority would have
// elected a leader by then, and a leader contacts every member that it knows.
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
