// Defines the membership changes that an administrator or the autopilot requests, and computes the resulting
// configuration. A change that adds or removes one voter takes a single step (thesis §4.1). A larger change goes
// through a joint configuration, which the leader leaves automatically (§4.3). This code does no I/O. The leader
// decides when a change may be proposed (leader.cpp).
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/types.hpp"

namespace whitewater::core {

enum class ChangeKind : std::uint8_t {
  add_learner = 1,  // Adds a member that receives the log but does not vote.
  promote = 2,      // Turns a learner into a voter. The learner must have caught up.
  demote = 3,       // Turns a voter into a learner.
  remove = 4,       // Removes a voter or a learner.
  // Changes a member's address. Only the leader proposes this kind, so it is never encoded for forwarding.
  readdress = 5,
};

struct MemberChange {
  ChangeKind kind = ChangeKind::add_learner;
  Member member;  // The member to change. Its name is used only by add_learner and readdress.
  bool operator==(const MemberChange&) const = default;
};

// A set of member changes that is applied atomically. It holds between 1 and configuration_members_max changes, and no
// member may appear twice.
struct ConfigurationChange {
  std::vector<MemberChange> changes;
  // A human-readable reason for the change. It is stored in the configuration, truncated to change_reason_bytes_max.
  std::string reason{};
  bool operator==(const ConfigurationChange&) const = default;
};

[[nodiscard]] bool has_kind(const ConfigurationChange& change, ChangeKind kind);

[[nodiscard]] std::string encode(const ConfigurationChange& change);
// Decodes a configuration change. Fails with `malformed` or `unsupported_version`.
[[nodiscard]] base::Result<ConfigurationChange> decode_change(std::string_view bytes);

// Returns the configuration that results from applying `change` to `current`. The result is joint if more than one
// voter is added or removed. Fails with change_in_progress if `current` is joint, or with member_exists,
// member_not_found, no_voters or limit_exceeded.
[[nodiscard]] base::Result<Configuration> next_configuration(const Configuration& current,
                                                             const ConfigurationChange& change);
// Returns the final configuration that replaces `joint` once `joint` is committed.
[[nodiscard]] Configuration left_joint(const Configuration& joint);

}  // namespace whitewater::core
