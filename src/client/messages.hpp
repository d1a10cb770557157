// The generated messages of the API as JSON over HTTP, through the codec and the table of methods that the server uses.
// Pure. Includes no header of protobuf: callers bring those of their messages.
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

// A method by its name in gRPC, such as "/etcdserverpb.KV/Put". A write is never sent again once it may have arrived.
struct Method {
  std::string_view name;
  bool is_write = false;
};
[[nodiscard]] constexpr Method reading(std::string_view name) { return {name, false}; }
[[nodiscard]] constexpr Method writing(std::string_view name) { return {name, true}; }

[[nodiscard]] Request request_of(Method method, const Message& request);
[[nodiscard]] std::string json_of(const Message& message);

// False if the text is no message of this type.
[[nodiscard]] bool read_json(std::string_view json, Message& message);
template <class Response>
[[nodiscard]] std::optional<Response> message_in(std::string_view json) {
  std::optional<Response> response(std::in_place);
  if (!read_json(json, *response)) response.reset();
  return response;
}
// Reads the body of a successful answer from this endpoint, which is protobuf or JSON.
template <class Response>
[[nodiscard]] std::optional<Response> answer_in(const Endpoint& endpoint, const std::string& body) {
  if (!endpoint.speaks_grpc) return message_in<Response>(body);
  std::optional<Response> response(std::in_place);
  if (!response->ParseFromString(body)) response.reset();
  return response;
}

// Each line of a stream holds a message as its "result", or an "error". False if it holds no message of this type.
[[nodiscard]] bool read_result(std::string_view line, Message& message);

struct StreamError {
  std::uint64_t code = 0;  // of gRPC
  std::string message;
  std::string json;  // the whole error, for judge_answer()
};
[[nodiscard]] std::optional<StreamError> error_in(std::string_view line);

}  // namespace whitewater::client
