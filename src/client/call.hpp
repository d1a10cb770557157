// Sends a client request, and fails over from one endpoint to the next as long as a retry is safe. The functions block,
// and any thread may call them.
#pragma once

#include <cstdint>
#include <string>

#include "client/endpoint.hpp"
#include "client/messages.hpp"

namespace whitewater::client {

inline constexpr const char* not_etcds_answer = "the answer is not that of etcd's API";
// The advice that is appended to the error message when no endpoint has answered.
inline constexpr const char* advice_on_endpoints =
    "\n  Is a member running there? --endpoints or WHITEWATER_ENDPOINTS names others.";

enum class Fate : std::uint8_t {
  done,
  unreachable,  // No endpoint accepted a connection, or no endpoint answered a read.
  refused,      // The server returned an error, and nothing was changed.
  unknown,      // A write got no clear response, so it may or may not have been applied.
};

struct Outcome {
  Fate fate = Fate::done;
  std::string body{};                 // The response body, if the request succeeded.
  std::string problem{};              // A one-line error message, if the request failed.
  bool is_retryable = false;          // Whether the failure may be temporary. If so, nothing was changed.
  bool is_explained = false;          // Whether `problem` already tells the user what to do next.
  std::optional<api::Error> error{};  // Set if the last server that was asked has answered with one of etcd's errors.
  // Set if the server does not know the HTTP path, usually because it runs an earlier version.
  bool is_unknown_path = false;

  [[nodiscard]] bool is_done() const { return fate == Fate::done; }
};

// Sends `request` to the target's endpoints in order. A read can always fail over to the next endpoint. A write fails
// over only if the previous endpoint certainly did not apply it.
[[nodiscard]] Outcome call(const Target& target, const Request& request, Clock::time_point deadline);
// Calls an API method with the target's timeout. Use message_in() to parse the body of the outcome.
[[nodiscard]] inline Outcome call(const Target& target, Method method, const Message& request) {
  return call(target, request_of(method, request), target.deadline());
}
// Sends a read as JSON, and retries it over gRPC if no API response comes back. The fallback is needed because etcd's
// JSON gateway may be disabled or on another port, and refuses client certificates when auth is enabled. Afterwards,
// `endpoint.speaks_grpc` says which protocol produced the outcome.
[[nodiscard]] Outcome call_in_either_protocol(Endpoint& endpoint, const Request& request, Clock::time_point deadline);

// Sends a request that a member accepts only from its own machine or pod. The request goes through the Unix socket of
// the member at the endpoint. If that member runs elsewhere, or the caller authenticates with a certificate, it goes
// over the network instead (status::Door). `request.path` must already contain a query string.
[[nodiscard]] Outcome call_beside(const Target& target, const Request& request, Clock::time_point deadline);

}  // namespace whitewater::client
