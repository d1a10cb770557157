// A read of many keys is split into short slices, and wait_for_read_slice() spreads those slices over the turns of the
// event loop. One slice is harmless, but the slices of a thousand clients in a single turn would delay Raft heartbeats.
// The function is used on the replica's thread.
#pragma once

#include "base/flow.hpp"
#include "net/reactor.hpp"

namespace whitewater::service {

// Suspends a long read until it may process its next batch of keys, in a later turn of the event loop. The turns are
// shared fairly among clients, and `flow` identifies the client.
net::Awaitable<void> wait_for_read_slice(base::Flow flow = {});

}  // namespace whitewater::service
