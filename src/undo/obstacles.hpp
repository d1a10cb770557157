// What would stop an undo halfway: permissions and quotas. Asks the cluster, and changes nothing. Blocks the calling thread.
#pragma once

#include "undo/cluster.hpp"
#include "undo/difference.hpp"

namespace whitewater::undo {

// Each with its next step. What cannot be checked is noted to the cluster's observer. `steps` ascend, and are not empty.
[[nodiscard]] std::vector<std::string> find_obstacles(Cluster& cluster, const std::vector<Difference>& steps);

struct StoreRoom {
  std::string obstacle;           // why the store's quota would stop the writes; empty: it would not
  std::uint64_t quota_bytes = 0;  // zero: it is not known
};
// `added_bytes` are those of all steps that are still to be written.
[[nodiscard]] StoreRoom check_store(Cluster& cluster, std::uint64_t added_bytes);

}  // namespace whitewater::undo
