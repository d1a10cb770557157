// Copies of a cluster's data directories can be started as a separate cluster. CopiedCluster computes the new cluster
// id, member ids and addresses for them.
//
// Every copy computes the same ids, so the copies recognize each other and keep their Raft logs. To Raft, this looks
// like a restart of all members: every entry that a majority holds is kept. The class does no I/O; copied_data.hpp
// rewrites the data directory.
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
  // Returns a mapping from the old cluster's ids and configurations to those of a new cluster whose only member is
  // `survivor`, at its given address. `seed` must be random, because the new ids are derived from it.
  [[nodiscard]] static CopiedCluster of_one(const core::Member& survivor, const std::string& seed);

  [[nodiscard]] base::ClusterId cluster() const { return cluster_; }
  [[nodiscard]] base::NodeId node(base::NodeId original) const;
  // Translates a Raft configuration of the original cluster into the member ids and addresses of its copy. An address
  // in the original's DNS domain keeps its host name and gets the copy's domain. Any other address might still lead to
  // the original cluster, so an unresolvable placeholder replaces it until the members have discovered each other.
  [[nodiscard]] core::Configuration configuration(const core::Configuration& original) const;
  // Translates a log entry of the original cluster for use in a copy of that cluster, whose members have new ids and
  // addresses. Only the payloads of configuration entries change, because no other payload refers to members.
  [[nodiscard]] core::Entry entry(core::Entry original) const;
  [[nodiscard]] core::HardState hard_state(core::HardState original) const;

 private:
  [[nodiscard]] std::string address(base::NodeId node, const std::string& original) const;

  std::string seed_;
  base::ClusterId cluster_;
  std::string old_domain_;  // The DNS domain of the member whose disk was copied, or empty if its address has none.
  std::string new_domain_;
  // Set by of_one() when a single member is turned into a cluster of its own. It holds that member, with the id that it
  // has in that cluster.
  std::optional<core::Member> survivor_;
};

}  // namespace whitewater::runtime
