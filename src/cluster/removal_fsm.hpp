// RemovalFsm: how a member learns that it does not belong to its cluster any more. Its own log tells it, or another
// member that has committed a newer configuration. Pure: configurations, answers to HELLO and time come in; the reason
// comes out, and the owner ends the member. Owned by MembershipFsm; the replica's thread.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/node.hpp"

namespace whitewater::cluster {

// What another member of the same cluster says in HELLO.
struct CommittedMembers {
  base::NodeId from;
  std::string name;
  base::Index commit;
  std::vector<core::Member> members;  // of the configuration at `commit`; empty: it does not know one
};

class RemovalFsm {
 public:
  // The configuration that the store held when this process began, or that a snapshot has brought.
  void on_base(const core::Node& node, const core::Configuration& configuration);
  // A configuration of the log was applied.
  void on_applied(const core::Node& node, const core::Configuration& configuration);
  // Call it several times a second.
  void on_look(base::Instant now, const core::Node& node);
  void on_told(base::Instant now, const core::Node& node, const CommittedMembers& told);

  // How this member has learned of its removal; empty while it belongs to the cluster, as far as it knows.
  [[nodiscard]] const std::string& how() const { return how_; }

 private:
  [[nodiscard]] bool is_forgotten(base::Instant now, const core::Node& node, const CommittedMembers& told);

  std::string how_;
  bool was_member_ = false;  // the last applied configuration has named this member
  std::optional<base::Instant> looked_at_;
  std::optional<base::Instant> without_leader_since_;
  std::set<base::NodeId> strangers_;  // members that have answered since then, and that do not know this one
};

}  // namespace whitewater::cluster
