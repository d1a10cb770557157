// Takes a member from an open disk to a running replica. The member discovers or bootstraps its cluster, asks the other
// members what they know about it, and then starts its replica. This runs on the replica's thread.
#pragma once

#include "net/reactor.hpp"

namespace whitewater::server {

struct Peering;

// Starts all tasks that talk to other members, in the context's task group. It first waits until it is certain that the
// data directory belongs to this deployment and is not a copy from another one.
net::Awaitable<void> join_the_others(Peering* peering);

}  // namespace whitewater::server
