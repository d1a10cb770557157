// The functions with which a standby queries the source cluster that it replicates, and blocks or unblocks writes there
// through a CORRUPT alarm (the "fence"). Each makes a few calls to etcd's API. They run on the reactor thread.
#pragma once

#include <vector>

#include "standby/actions.hpp"
#include "standby/source/link.hpp"

namespace whitewater::standby {

// Returns the current revision of the cluster that the standby replicates, from a linearizable read. It fails if the
// response comes from the wrong cluster, or from one that was restored from a backup (see judge_source()).
net::Awaitable<Answer<kv::Revision>> ask_revision(Link* link);
net::Awaitable<Answer<SourceView>> look_at_source(Link* link, action::Look look);
net::Awaitable<Answer<FenceView>> look_at_fence(Link* link, action::LookAtFence look);
// Returns the ids of all leases in the cluster that the standby replicates. This function and ask_lease_times() are
// linearizable.
net::Awaitable<Answer<std::vector<kv::LeaseId>>> list_leases(Link* link);
net::Awaitable<Answer<std::vector<LeaseTime>>> ask_lease_times(Link* link, std::vector<kv::LeaseId> ids);

net::Awaitable<Answer<void>> raise_fence(Link* link, std::uint64_t id);
net::Awaitable<Answer<void>> lift_fence(Link* link, std::uint64_t id);

}  // namespace whitewater::standby
