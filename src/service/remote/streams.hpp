// Connects a stream's client on a network thread to its handler on the replica's thread. A limited amount of requests
// is read ahead. When the handler writes a response, it normally waits until the client has accepted it. If the handler
// sets Reply::is_followed to announce that another response comes at once, it may write ahead by a limited amount.
#pragma once

#include "service/remote/crossing.hpp"

namespace whitewater::service {

// Runs a streaming method on the replica's thread. Await this on the network thread. Cancelling it there also cancels
// the method.
net::Awaitable<StreamEnd> cross_stream(Sides* sides, const api::Method* method, ClientStream* client,
                                       CallContext* context);

}  // namespace whitewater::service
