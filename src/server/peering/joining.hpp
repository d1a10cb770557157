// How a member with an open disk comes to take part: it finds or founds its cluster, asks the others what they know of
// it, and runs its replica. The replica's thread.
#pragma once

#include "net/reactor.hpp"

namespace whitewater::server {

struct Peering;

// Starts all tasks that talk to other members, once it is certain that this data runs where it belongs. They run in the
// context's group.
net::Awaitable<void> join_the_others(Peering* peering);

}  // namespace whitewater::server
