// Converts the API's generated protobuf messages to and from JSON over HTTP, with the same codec and method table as
// the server. Does no I/O. This header includes no protobuf headers, so callers must include those of their messages.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "client/endpoint.hpp"
#include "client/request.hpp"

namespace google::protobuf {
class MessageLite;
}  // namespace google::protobuf

namespace whitewater::client {

using Message = google::protobuf::MessageLite;

// An API method, identified by its gRPC name, such as "/etcdserverpb.KV/Put". A write is never retried once it may have
// reached a server.
struct Method {
  std::string_view name;
  bool is_write = false;
};
[[nodiscard]] constexpr Method reading(std::string_view name) { return {name, false}; }
[[nodiscard]] constexpr Method writing(std::string_view name) { return {name, true}; }

[[nodiscard]] Request request_of(Method method, const Message& request);
[[nodiscard]] std::string json_of(const Message& message);

// Parses `json` into `message`. Returns false if the text is not a valid message of that type.
[[nodiscard]] bool read_json(std::string_view json, Message& message);
template <class Response>
[[nodiscard]] std::optional<Response> message_in(std::string_view json) {
  std::optional<Response> response(std::in_place);
  if (!read_json(json, *response)) response.reset();
  return response;
}
// Parses the body of a successful response from `endpoint`, as protobuf if the endpoint uses gRPC and as JSON
// otherwise.
template <class Response>
[[nodiscard]] std::optional<Response> answer_in(const Endpoint& endpoint, const std::string& body) {
  if (!endpoint.speaks_grpc) return message_in<Response>(body);
  std::optional<Response> response(std::in_place);
  if (!response->ParseFromString(body)) response.reset();
  return response;
}

// Parses the "result" field of one line of a JSON stream into `message`. Returns false if the line contains no message
// of that type, for example because it contains an "error" instead.
[[nodiscard]] bool read_result(std::string_view line, Message& message);

struct StreamError {
  std::uint64_t code = 0;  // The gRPC status code.
  std::string message;
  std::string json;  // The complete error object as JSON, to be passed to judge_answer().
};
[[nodiscard]] std::optional<StreamError> error_in(std::string_view line);

}  // namespace whitewater::client
