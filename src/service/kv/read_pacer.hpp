// Paces all long reads of a reactor, which are split into short slices. One slice is harmless, but the slices of a
// thousand clients in a single reactor turn would delay Raft heartbeats. This is used on the replica's thread.
#pragma once

#include "base/flow.hpp"
#include "net/reactor.hpp"

namespace whitewater::service {

// Suspends the caller until a later reactor turn in which fair queueing lets `flow` read its next slice.
net::Awaitable<void> wait_for_read_slice(base::Flow flow = {});

}  // namespace whitewater::service
