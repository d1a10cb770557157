// A long answer to a range request as it crosses to a gateway: in pieces that own their bytes. Reactor thread.
#pragma once

#include "service/boundary.hpp"
#include "service/kv_service.hpp"

namespace whitewater::service {

// `reply` has `pairs`. gRPC states a message's size before its first byte, and to learn that all pairs are read.
net::Awaitable<OutcomeOrRefusal> open_pieces(Reply<RangeAnswer> reply, bool needs_size);

}  // namespace whitewater::service
