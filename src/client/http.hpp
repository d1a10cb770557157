// Sends a blocking HTTP/1.1 request with a deadline. It uses POSIX sockets and poll, so that a client command needs no
// event loop and works where io_uring is not allowed. Every request opens a new connection.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "base/ids.hpp"
#include "client/endpoint.hpp"
#include "client/request.hpp"

namespace whitewater::client {

struct HttpReply {
  unsigned status = 0;
  std::string body;

  // Returns the etcd API error that `body` reports. Returns nullopt on success, and for any other error.
  [[nodiscard]] std::optional<api::Error> error() const { return judge_answer(false, status, body).error; }
};
struct HttpProblem {
  bool may_have_arrived = false;  // Whether any bytes of the request were sent before the failure.
  std::string text;
  bool is_explained = false;  // Whether `text` already tells the user what to do next.
};
using HttpAnswer = std::variant<HttpReply, HttpProblem>;

// The error message for a response that exceeds the request's size limit.
inline constexpr std::string_view answer_too_long = "the answer is too long for this command";
inline constexpr std::size_t read_bytes = 64UL << 10;

// Serializes `request` as HTTP/1.1. `field` is an additional header line.
[[nodiscard]] std::string request_text(const std::string& host, const Request& request, const std::string& field);

// Sends `request` and returns the response. If `endpoint.speaks_grpc` is set, the request must be for an API method.
[[nodiscard]] HttpAnswer http_call(const Endpoint& endpoint, const Request& request, Clock::time_point deadline);

// Sends the request through the Unix socket of `member` (net/http/local_door.hpp). This works only if the member runs
// on this machine or in this pod.
[[nodiscard]] HttpAnswer http_call_beside(base::NodeId member, const Request& request, Clock::time_point deadline);

}  // namespace whitewater::client
