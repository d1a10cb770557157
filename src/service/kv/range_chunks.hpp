// The answer to a range request as it crosses to a gateway: whole if it is short, and else in chunks. The replica's thread.
#pragma once

#include "service/call/boundary.hpp"
#include "service/kv/actions.hpp"

namespace whitewater::service {

// gRPC `needs_size` before a message's first byte, which takes one more walk over the index.
net::Awaitable<OutcomeOrRefusal> read_range(KvState* kv, kv::RangeRequest request, RangeForm form,
                                            const CallContext* context);

// Of its keys and values.
[[nodiscard]] std::size_t pairs_bytes(const kv::RangeResponse& range);

}  // namespace whitewater::service
