// When a cluster may take a write of more than 2 MiB (docs/decisions/0012). The replica's thread.
#pragma once

#include <cstddef>
#include <optional>

#include "api/errors.hpp"
#include "net/reactor.hpp"

namespace whitewater::server {

struct Peering;

// Refuses with the names of the members that do not take a request of this size. Otherwise raises the cluster's level,
// if this is its first such request. There is a replica.
net::Awaitable<std::optional<api::Status>> allow_large_request(Peering* peering, std::size_t request_bytes);

}  // namespace whitewater::server
