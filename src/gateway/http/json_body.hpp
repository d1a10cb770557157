// Responses in JSON that are written as their client takes them. Runs on the thread of the clients' connections.
#pragma once

#include <memory>

#include "api/json/codec.hpp"
#include "net/http/body.hpp"
#include "service/call/boundary.hpp"

namespace whitewater::gateway {

// The head of an answer of the API. Without `parts` the caller sets the body.
[[nodiscard]] net::HttpResponse json_response(std::shared_ptr<net::HttpBody> parts = nullptr);

// The answer to a unary call, after service::read_pairs().
[[nodiscard]] net::HttpResponse json_response(const api::Method& method, service::Outcome&& outcome);

// How long a part may be now: the smaller, the more other answers hold.
[[nodiscard]] std::size_t part_bytes(const net::MemoryShare& answers, std::size_t part_bytes_max);

// Encodes `reply`, and writes it in such parts. The last part stays in the encoder's text.
net::Awaitable<void> write_in_parts(net::HttpBodyWriter* writer, api::JsonEncoder* encoder,
                                    const service::Reply<api::Response>* reply, std::size_t part_bytes_max);

}  // namespace whitewater::gateway
