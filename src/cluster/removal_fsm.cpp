#include "cluster/removal_fsm.hpp"

#include <algorithm>

namespace whitewater::cluster {
namespace {

// A leader that has this member in its configuration calls it several times a second.
constexpr base::Duration silence_min = base::seconds(10);
// A process that did not look for longer did not listen either: it was suspended, or its clock jumped.
constexpr base::Duration look_gap_max = base::seconds(1);

}  // namespace

void RemovalFsm::on_base(const core::Node& node, const core::Configuration& configuration) {
  was_member_ = configuration.contains(node.id());
}

// Only a leader that removes itself applies its own removal: nobody sends that entry to a follower that it removes. A
// follower that applies it was added again since, and gets the whole log. It may fetch that without a leader, so only
// its vote for itself tells a former leader. A candidate has that too, but its log names it.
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

// This member was removed if the other one has committed at least the configuration that named it, and the other one's
// own does not name it any more. After a restart the configuration may come from the log alone, until a leader tells
// what of it is committed.
void RemovalFsm::on_told(base::Instant now, const core::Node& node, const CommittedMembers& told) {
  if (told.members.empty() || told.commit < node.configuration_index()) return;
  const bool names_self = std::any_of(told.members.begin(), told.members.end(),
                                      [&](const core::Member& one) { return one.id == node.id(); });
  if (names_self) return;
  const bool was_named = node.configuration().contains(node.id()) || node.committed_configuration().contains(node.id());
  if (was_named || is_forgotten(now, node, told)) how_ = told.name + " says so";
}

// A leader sends its log or a snapshot to a new member before the entry that adds this member is committed. If another
// leader replaces that entry, the new member holds entries, and no configuration has ever named it. The same is true of
// a member that has applied its removal and was restarted before it could end. A leader takes in only members without
// entries, so this one has to begin anew.
// The entry that names it may still be on its way. So it waits until no leader has called it for a while although most
// members are there, which means that they have a leader.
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
