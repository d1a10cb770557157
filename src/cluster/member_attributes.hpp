// What MemberList tells of each member beside its id and its vote: its name and its URLs (docs/decisions/0016). Members
// exchange these outside of Raft, and the newest version wins. Nothing that Raft's safety needs is among them. Pure;
// AttributeExchange owns the table, and writes and sends it.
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
  base::Incarnation incarnation{};  // of the run that published them; zero: the member has not started
  std::uint32_t edit = 0;           // counts `member update` since then
  std::string name{};
  std::vector<std::string> peer_urls{};
  std::vector<std::string> client_urls{};  // one without a scheme takes both TLS and plain text
  bool is_to_vote = false;                 // added as a voter; stays set for good
  std::uint32_t request_bytes_max = 0;     // its max_request_bytes
  bool operator==(const MemberAttributes&) const = default;

  [[nodiscard]] bool has_started() const { return !incarnation.is_zero(); }
};

// Attributes come before the configuration that names their member, so the table has a few rows more.
inline constexpr std::size_t attributes_max = core::configuration_members_max + 4;

class AttributeTable {
 public:
  AttributeTable(const MemberAttributes& own, const std::vector<MemberAttributes>& stored);

  // True if more than a version has changed.
  bool merge(const std::vector<MemberAttributes>& told, const core::Configuration& configuration);

  // Null if nothing is known. Valid until the next merge().
  [[nodiscard]] const MemberAttributes* find(base::NodeId id) const;
  [[nodiscard]] const std::vector<MemberAttributes>& all() const { return rows_; }
  // The learner that was added at this address, if no process has ever run under its id.
  [[nodiscard]] std::optional<core::Member> place_kept_at(const std::string& address, const core::Node& node) const;
  [[nodiscard]] std::set<base::NodeId> added_as_voters() const;

 private:
  bool merge_one(const MemberAttributes& told);

  base::NodeId self_;
  std::vector<MemberAttributes> rows_;  // in the order in which they were first heard of
};

}  // namespace whitewater::cluster
