// An HTTP/1.1 client can cancel a request only by closing its connection, and the server must then cancel the request
// too. Otherwise a write that is still waiting for a leader could take effect long after its client has given up.
#pragma once

#include <memory>

#include "net/watchdog.hpp"
#include "service/call/boundary.hpp"

namespace whitewater::gateway {

// Waits for the outcome of `call` like service::await_outcome, but throws operation_aborted once the client has closed
// the socket `connection`. For HTTP/2, which cancels requests itself, `connection` is -1 and is not checked. If
// `only_reads` is true, the request may run to completion even after the client has disconnected.
net::Awaitable<service::OutcomeOrRefusal> await_while_connected(std::unique_ptr<service::PendingCall> call,
                                                                int connection, net::Watchdog* watchdog,
                                                                bool only_reads);

}  // namespace whitewater::gateway
