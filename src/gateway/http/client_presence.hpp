// HTTP/1.1 does not tell when a client has given up, except that the client ends its connection. A call must end then too: a write
// that still waits for a leader would take effect long after its client has gone on.
#pragma once

#include <memory>

#include "net/watchdog.hpp"
#include "service/call/boundary.hpp"

namespace whitewater::gateway {

// As service::await_outcome, but throws operation_aborted once the client of this socket has ended its connection. Without a socket
// (-1) it never does: HTTP/2 cancels its calls itself. A call that `only_reads` may run to its end.
net::Awaitable<service::OutcomeOrRefusal> await_while_connected(std::unique_ptr<service::PendingCall> call,
                                                                int connection, net::Watchdog* watchdog,
                                                                bool only_reads);

}  // namespace whitewater::gateway
