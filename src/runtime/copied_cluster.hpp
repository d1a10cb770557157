// CopiedCluster computes the new ids and addresses for copies of a cluster's members that are to form a separate
// cluster with the same log and keys. Every copy computes the same new ids. The copies therefore continue as the
// original cluster would after a crash of all its members: every entry that a majority of them holds is kept. The class
// does no I/O; copied_data.hpp rewrites the data directory.
#pragma once

#include <optional>
#include <string>

#include "core/types.hpp"

namespace whitewater::runtime {

class CopiedCluster {
 public:
  // `name` is the name of the new cluster, and must be the same on all its members. `old_address` is the original
  // member's address in the Raft configuration, and `own_address` is the address at which this copy can be reached now.
  CopiedCluster(base::ClusterId original, const std::string& name, const std::string& old_address,
                const std::string& own_address);
  // Returns a mapping for a new single-member cluster, in which every configuration contains only `survivor`, at its
  // given address. `seed` must be random; the new ids are derived from it.
  [[nodiscard]] static CopiedCluster of_one(const core::Member& survivor, const std::string& seed);

  [[nodiscard]] base::ClusterId cluster() const { return cluster_; }
  [[nodiscard]] base::NodeId node(base::NodeId original) const;
  // Returns `original` with the members' new ids and addresses. If only the DNS domain has changed, each member keeps
  // its host name in the new domain. Otherwise the old addresses could reach the original cluster, so unresolvable
  // placeholders replace them until the copies have found each other.
  [[nodiscard]] core::Configuration configuration(const core::Configuration& original) const;
  // Returns a log entry converted for the new cluster. Only the payload of a configuration entry changes, because no
  // other entry refers to members.
  [[nodiscard]] core::Entry entry(core::Entry original) const;
  [[nodiscard]] core::HardState hard_state(core::HardState original) const;

 private:
  [[nodiscard]] std::string address(base::NodeId node, const std::string& original) const;

  std::string seed_;
  base::ClusterId cluster_;
  std::string old_domain_;  // The DNS domain of the original member's address, or empty if that address has none.
  std::string new_domain_;
  std::optional<core::Member> survivor_;  // The only member, with its new id. Only of_one() sets it.
};

}  // namespace whitewater::runtime
