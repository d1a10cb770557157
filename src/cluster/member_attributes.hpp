// A member's attributes are its name and its URLs, which MemberList returns along with its id and its role
// (docs/decisions/0016). Members exchange attributes outside of Raft, and the newest version wins. Raft's safety does
// not depend on them. This code does no I/O. AttributeExchange owns the table, stores it and sends it to peers.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/node.hpp"

namespace whitewater::cluster {

struct MemberAttributes {
  base::NodeId id;
  // The incarnation of the process that published these attributes, or zero if the member has never started.
  base::Incarnation incarnation{};
  std::uint32_t edit = 0;  // The number of `member update` commands since the member published these attributes.
  std::string name{};
  std::vector<std::string> peer_urls{};
  // The URLs at which the member serves clients. A URL without a scheme accepts both TLS and plain text.
  std::vector<std::string> client_urls{};
  bool is_to_vote = false;              // True if the operator added this member as a voter. The flag is never cleared.
  std::uint32_t request_bytes_max = 0;  // The value of the member's max_request_bytes option.
  bool operator==(const MemberAttributes&) const = default;

  [[nodiscard]] bool has_started() const { return !incarnation.is_zero(); }
};

// The maximum number of members whose attributes (name and URLs) are kept. It exceeds the maximum cluster size to leave
// room for new members, whose attributes arrive before they are in the Raft configuration.
inline constexpr std::size_t attributes_max = core::configuration_members_max + 4;

class AttributeTable {
 public:
  AttributeTable(const MemberAttributes& own, const std::vector<MemberAttributes>& stored);

  // Merges the rows in `told` into the table, keeping the newer version of each. Returns true if the table has changed,
  // but not if a row with the same content merely got a newer version.
  bool merge(const std::vector<MemberAttributes>& told, const core::Configuration& configuration);

  // Returns the attributes of member `id`, or null if they are unknown. The pointer is valid until the next merge().
  [[nodiscard]] const MemberAttributes* find(base::NodeId id) const;
  [[nodiscard]] const std::vector<MemberAttributes>& all() const { return rows_; }
  // Returns the learner that `member add` has created for `address`, provided that no process has ever run under its
  // id.
  [[nodiscard]] std::optional<core::Member> place_kept_at(const std::string& address, const core::Node& node) const;
  [[nodiscard]] std::set<base::NodeId> added_as_voters() const;

 private:
  bool merge_one(const MemberAttributes& told);

  base::NodeId self_;
  // The attributes of each member, in the order in which the members were first seen.
  std::vector<MemberAttributes> rows_;
};

}  // namespace whitewater::cluster
