// A stream whose client is on a network thread and whose method runs on the replica's thread. Requests are read a little
// ahead. A response waits for its client as on one thread, unless it `is_followed`.
#pragma once

#include "service/remote/crossing.hpp"

namespace whitewater::service {

// Awaited on the network thread; cancelling it there cancels the method.
net::Awaitable<StreamEnd> cross_stream(Sides* sides, const api::Method* method, ClientStream* client,
                                       CallContext* context);

}  // namespace whitewater::service
