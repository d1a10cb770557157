// An HTTP/1.1 client can cancel a request only by closing its connection, and the server must then cancel the request
// too. Otherwise a write that is still waiting for a leader could take effect long after its client has given up.
#pragma once

#include <memory>

#include "net/watchdog.hpp"
#include "service/call/boundary.hpp"

namespace whitewater::gateway {

// Waits for the outcome of `call` like service::await_outcome, but throws operation_aborted if the client disconnects.
// `connection` is the client's socket, or -1 for HTTP/2, which has its own cancellation. Set `only_reads` if the
// request changes nothing. Such a request need not be cancelled, so it may complete even after a disconnect.
net::Awaitable<service::OutcomeOrRefusal> await_while_connected(std::unique_ptr<service::PendingCall> call,
                                                                int connection, net::Watchdog* watchdog,
                                                                bool only_reads);

}  // namespace whitewater::gateway
