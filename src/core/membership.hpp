// Changes of the configuration, as values: what an administrator or the autopilot asks for, and the configuration that
// results. A change of one vote is one step (thesis §4.1); anything larger goes through a joint configuration that the
// leader leaves by itself (§4.3). Pure. The leader decides when a change may be proposed (leader.cpp).
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/types.hpp"

namespace whitewater::core {

enum class ChangeKind : std::uint8_t {
  add_learner = 1,  // receives the log, does not vote
  promote = 2,      // a learner that has caught up gets a vote
  demote = 3,       // a voter becomes a learner
  remove = 4,       // voter or learner
  readdress = 5,    // the member has another address. A leader proposes this itself, so it is never encoded
};

struct MemberChange {
  ChangeKind kind = ChangeKind::add_learner;
  Member member;  // the name counts only for add_learner and readdress
  bool operator==(const MemberChange&) const = default;
};

// Applied as a whole or not at all. At least one and at most configuration_members_max changes, no member twice.
struct ConfigurationChange {
  std::vector<MemberChange> changes;
  std::string reason{};  // for people; kept in the configuration, cut to change_reason_bytes_max
  bool operator==(const ConfigurationChange&) const = default;
};

[[nodiscard]] bool has_kind(const ConfigurationChange& change, ChangeKind kind);

[[nodiscard]] std::string encode(const ConfigurationChange& change);
// Errors: malformed, unsupported_version.
[[nodiscard]] base::Result<ConfigurationChange> decode_change(std::string_view bytes);

// The configuration to append: joint when more than one vote changes. Errors: change_in_progress (`current` is joint),
// member_exists, member_not_found, no_voters, limit_exceeded.
[[nodiscard]] base::Result<Configuration> next_configuration(const Configuration& current,
                                                             const ConfigurationChange& change);
// The configuration that follows a committed joint one.
[[nodiscard]] Configuration left_joint(const Configuration& joint);

}  // namespace whitewater::core
