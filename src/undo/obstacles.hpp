// Checks in advance for permissions and quotas that would stop an undo halfway. The functions query the cluster, change
// nothing, and block the calling thread.
#pragma once

#include "undo/cluster.hpp"
#include "undo/difference.hpp"

namespace whitewater::undo {

// Returns one message for each missing permission or quota that would stop `steps`, with advice on what to do. Checks
// that cannot be made are reported to the cluster's observer. `steps` must be sorted by key and must not be empty.
[[nodiscard]] std::vector<std::string> find_obstacles(Cluster& cluster, const std::vector<Difference>& steps);

struct StoreRoom {
  std::string obstacle;           // The reason why the store's quota would stop the writes, or empty if they fit.
  std::uint64_t quota_bytes = 0;  // The store's quota, or zero if it is unknown.
};
// Checks whether the store's quota has room for `added_bytes`, the total size of the steps that remain to be written.
[[nodiscard]] StoreRoom check_store(Cluster& cluster, std::uint64_t added_bytes);

}  // namespace whitewater::undo
