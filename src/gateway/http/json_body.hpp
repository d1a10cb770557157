// These functions build JSON responses, and encode large ones incrementally as the client reads them. They run on the
// thread of the client connections.
#pragma once

#include <memory>

#include "api/json/codec.hpp"
#include "net/http/body.hpp"
#include "service/call/boundary.hpp"

namespace whitewater::gateway {

// Returns a response with the header fields of the JSON API. If `parts` is null, the caller must set the body.
[[nodiscard]] net::HttpResponse json_response(std::shared_ptr<net::HttpBody> parts = nullptr);

// Returns the JSON response for the outcome of a unary request. service::read_pairs() must have been called on the
// outcome first.
[[nodiscard]] net::HttpResponse json_response(const api::Method& method, service::Outcome&& outcome);

// Returns the size to use for the next part of a streamed response, at most `part_bytes_max`. The size shrinks as
// responses use more of the memory budget `answers`.
[[nodiscard]] std::size_t part_bytes(const net::MemoryShare& answers, std::size_t part_bytes_max);

// Encodes `reply` as JSON and writes it in parts whose size part_bytes() determines. The last part is not written, but
// left in `encoder->text()`.
net::Awaitable<void> write_in_parts(net::HttpBodyWriter* writer, api::JsonEncoder* encoder,
                                    const service::Reply<api::Response>* reply, std::size_t part_bytes_max);

}  // namespace whitewater::gateway
