// The questions that a standby asks its source, and the fence. Each takes a few calls of etcd's API. Reactor thread.
#pragma once

#include <vector>

#include "standby/actions.hpp"
#include "standby/source/link.hpp"

namespace whitewater::standby {

// Of a linearizable read, and judged.
net::Awaitable<Answer<kv::Revision>> ask_revision(Link* link);
net::Awaitable<Answer<SourceView>> look_at_source(Link* link, action::Look look);
net::Awaitable<Answer<FenceView>> look_at_fence(Link* link, action::LookAtFence look);
// Linearizable, like the next.
net::Awaitable<Answer<std::vector<kv::LeaseId>>> list_leases(Link* link);
net::Awaitable<Answer<std::vector<LeaseTime>>> ask_lease_times(Link* link, std::vector<kv::LeaseId> ids);

net::Awaitable<Answer<void>> raise_fence(Link* link, std::uint64_t id);
net::Awaitable<Answer<void>> lift_fence(Link* link, std::uint64_t id);

}  // namespace whitewater::standby
