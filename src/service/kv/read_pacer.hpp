// The pacer that all long reads of a reactor share. A slice of a read is short, but a thousand clients' slices in one
// turn would hold up heartbeats. The replica's thread.
#pragma once

#include "base/flow.hpp"
#include "net/reactor.hpp"

namespace whitewater::service {

// Returns in a later turn of the reactor, when it is this flow's turn.
net::Awaitable<void> wait_for_read_slice(base::Flow flow = {});

}  // namespace whitewater::service
