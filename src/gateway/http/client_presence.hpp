// For calls that may wait without a limit, over a protocol that does not tell when a client has gone.
#pragma once

#include "net/reactor.hpp"

namespace whitewater::gateway {

// Returns when the client of this socket has ended its connection. Never without a socket: HTTP/2 cancels its calls itself.
net::Awaitable<void> wait_until_gone(int connection);

}  // namespace whitewater::gateway
