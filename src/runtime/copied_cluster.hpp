// What the copies of a cluster's members become when they are to be a cluster of their own: the same log and the same
// keys under other ids. Every copy computes the same new ids, so the copies go on as the original would have gone on
// after a crash of all its members: every entry that a majority of them holds is kept. Pure; the data directory is
// renamed by copied_data.hpp.
#pragma once

#include <optional>
#include <string>

#include "core/types.hpp"

namespace whitewater::runtime {

class CopiedCluster {
 public:
  // `name`: of the new cluster, the same on all its members. `own_address`: where this one can be reached now, and
  // `old_address`: where its original could, as its configuration has it.
  CopiedCluster(base::ClusterId original, const std::string& name, const std::string& old_address,
                const std::string& own_address);
  // One member goes on alone, at this address, and every configuration names only that one. `seed` is random.
  [[nodiscard]] static CopiedCluster of_one(const core::Member& survivor, const std::string& seed);

  [[nodiscard]] base::ClusterId cluster() const { return cluster_; }
  [[nodiscard]] base::NodeId node(base::NodeId original) const;
  // If only the domain of the addresses has changed, the members get the same names in the new domain. Otherwise the
  // old addresses could lead to the originals: names that do not exist replace them until the members have met.
  [[nodiscard]] core::Configuration configuration(const core::Configuration& original) const;
  // An entry of the log; only configurations name members.
  [[nodiscard]] core::Entry entry(core::Entry original) const;
  [[nodiscard]] core::HardState hard_state(core::HardState original) const;

 private:
  [[nodiscard]] std::string address(base::NodeId node, const std::string& original) const;

  std::string seed_;
  base::ClusterId cluster_;
  std::string old_domain_;  // empty: the addresses have nothing in common
  std::string new_domain_;
  std::optional<core::Member> survivor_;  // with its new id
};

}  // namespace whitewater::runtime
