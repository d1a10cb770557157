// Builds the response to a range request. A short response is built in one piece, and a long one in chunks that are
// sent one after another. This runs on the replica's thread.
#pragma once

#include "service/call/boundary.hpp"
#include "service/kv/actions.hpp"

namespace whitewater::service {

// Reads a range and returns its response. gRPC must know a message's size before it sends the first byte, so if
// `context->needs_size` is set, a chunked response costs one extra pass over the index.
net::Awaitable<OutcomeOrRefusal> read_range(KvState* kv, kv::RangeRequest request, RangeForm form,
                                            const CallContext* context);

// Returns the total size of the keys and values in `range`.
[[nodiscard]] std::size_t pairs_bytes(const kv::RangeResponse& range);

}  // namespace whitewater::service
