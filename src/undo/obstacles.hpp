// What would stop an undo halfway: permissions and quotas. Asks the cluster, and changes nothing. Blocks the calling thread.
#pragma once

#include "undo/cluster.hpp"
#include "undo/difference.hpp"

namespace whitewater::undo {

// Each with its next step. What cannot be checked is noted to the cluster's observer. `steps` ascend, and are not empty.
[[nodiscard]] std::vector<std::string> find_obstacles(Cluster& cluster, const std::vector<Difference>& steps);

}  // namespace whitewater::undo
