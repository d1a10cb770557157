// A long answer to a range request as it crosses to a gateway: in pieces. The replica's thread.
#pragma once

#include "service/call/boundary.hpp"
#include "service/kv/kv_service.hpp"

namespace whitewater::service {

// `reply` has `pairs`. gRPC states a message's size before its first byte, which takes one more walk over the index.
net::Awaitable<OutcomeOrRefusal> open_pieces(Reply<RangeAnswer> reply, bool needs_size);

}  // namespace whitewater::service
