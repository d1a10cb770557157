// Before `whitewater undo` writes old values back to a cluster, these functions check for permissions and quotas that
// would stop it halfway. They query the cluster, change nothing, and block the calling thread.
#pragma once

#include "undo/cluster.hpp"
#include "undo/difference.hpp"

namespace whitewater::undo {

// Returns one message, with advice, for each missing permission or exceeded quota that would stop the planned writes in
// `steps`. If a check cannot be made, the user is notified through `cluster.observer()`. `steps` must be sorted by key
// and must not be empty.
[[nodiscard]] std::vector<std::string> find_obstacles(Cluster& cluster, const std::vector<Difference>& steps);

struct StoreRoom {
  // A message that explains why the data to be added does not fit into the store's quota, or empty if it fits.
  std::string obstacle;
  std::uint64_t quota_bytes = 0;  // The store's quota, or zero if it is unknown.
};
// Checks whether the quota of the cluster's store has room for `added_bytes` more bytes.
[[nodiscard]] StoreRoom check_store(Cluster& cluster, std::uint64_t added_bytes);

}  // namespace whitewater::undo
