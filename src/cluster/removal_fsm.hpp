// RemovalFsm detects that this member has been removed from its cluster. It learns that either from this member's own
// log, or from another member that has committed a newer configuration. The class does no I/O. It takes configurations,
// HELLO answers and the time, and reports how it detected the removal. The owner then stops the member. MembershipFsm
// owns this class and uses it on the replica's thread.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/node.hpp"

namespace whitewater::cluster {

// The committed configuration that another member of the same cluster reports in HELLO.
struct CommittedMembers {
  base::NodeId from;
  std::string name;
  base::Index commit;
  // The members of the configuration at index `commit`. The list is empty if the sender knows no configuration.
  std::vector<core::Member> members;
};

class RemovalFsm {
 public:
  // Records whether this member is in the last applied Raft configuration, so that on_applied() can detect its removal.
  // Call it at startup and after a snapshot was installed.
  void on_base(const core::Node& node, const core::Configuration& configuration);
  // Checks whether `configuration` removes this member from the cluster. Call it for each configuration entry that this
  // member applies.
  void on_applied(const core::Node& node, const core::Configuration& configuration);
  // Tracks how long this member has been without a leader. Call it several times a second.
  void on_look(base::Instant now, const core::Node& node);
  void on_told(base::Instant now, const core::Node& node, const CommittedMembers& told);

  // Returns a text that says how this member learned of its removal. It is empty as long as no removal has been
  // detected.
  [[nodiscard]] const std::string& how() const { return how_; }

 private:
  [[nodiscard]] bool is_forgotten(base::Instant now, const core::Node& node, const CommittedMembers& told);

  std::string how_;
  bool was_member_ = false;  // True if the last applied configuration contained this member.
  std::optional<base::Instant> looked_at_;
  std::optional<base::Instant> without_leader_since_;
  // The peers that have reported a Raft configuration in which this member is missing. The set is cleared whenever
  // `without_leader_since_` gets a new time.
  std::set<base::NodeId> strangers_;
};

}  // namespace whitewater::cluster
