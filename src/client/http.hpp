// One HTTP/1.1 request on one blocking connection, within a deadline. POSIX sockets with poll, so that a client
// command opens no reactor and works where io_uring is refused. One connection per call, no reuse.
#pragma once

#include <string>
#include <variant>

#include "base/ids.hpp"
#include "client/endpoint.hpp"
#include "client/request.hpp"

namespace whitewater::client {

struct HttpReply {
  unsigned status = 0;
  std::string body;
};
struct HttpProblem {
  bool may_have_arrived = false;  // bytes of the request had left before it failed
  std::string text;
  bool is_explained = false;  // the text has the next step
};
using HttpAnswer = std::variant<HttpReply, HttpProblem>;

// The problem of an answer over the request's limit.
inline constexpr std::string_view answer_too_long = "the answer is too long for this command";
inline constexpr std::size_t read_bytes = 64UL << 10;

// `field`: one more line of the header.
[[nodiscard]] std::string request_text(const std::string& host, const Request& request, const std::string& field);

// At an endpoint that speaks gRPC, the request must be a method of the API.
[[nodiscard]] HttpAnswer http_call(const Endpoint& endpoint, const Request& request, Clock::time_point deadline);

// Sends the request to this member by its Unix socket, if it runs on this machine or in this pod
// (net/http/local_door.hpp).
[[nodiscard]] HttpAnswer http_call_beside(base::NodeId member, const Request& request, Clock::time_point deadline);

}  // namespace whitewater::client
