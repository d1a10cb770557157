// The pacer that all long reads of a reactor share. A slice of a read is short, but a thousand clients' slices in one
// turn would hold up heartbeats. The replica's thread.
#pragma once

#include "net/reactor.hpp"

namespace whitewater::service {

// Returns in a later turn of the reactor, after the reads that have asked before.
net::Awaitable<void> wait_for_read_slice();

}  // namespace whitewater::service
