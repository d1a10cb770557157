// Connects a stream's client on a network thread to its handler on the replica's thread. A limited amount of requests
// is read ahead. Writing a response blocks the handler until the client has accepted it, just as on a single thread,
// unless the response has `is_followed` set.
#pragma once

#include "service/remote/crossing.hpp"

namespace whitewater::service {

// Runs a streaming method on the replica's thread. Await this on the network thread. Cancelling it there also cancels
// the method.
net::Awaitable<StreamEnd> cross_stream(Sides* sides, const api::Method* method, ClientStream* client,
                                       CallContext* context);

}  // namespace whitewater::service
