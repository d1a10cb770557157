// When a cluster may begin to use limits by prefix, or standbys and fences (docs/decisions/0012). The replica's thread.
#pragma once

#include <optional>

#include "api/errors.hpp"
#include "net/reactor.hpp"

namespace whitewater::server {

struct Peering;

// Each refuses with the names of the members that have not said that they know it. Otherwise it raises the cluster's level.
// There is a replica, and it has passed a read barrier.
net::Awaitable<std::optional<api::Status>> allow_quotas(Peering* peering);
net::Awaitable<std::optional<api::Status>> allow_standby(Peering* peering);

}  // namespace whitewater::server
