// A gRPC call on its own connection. It is used when etcd's JSON gateway is disabled or refuses the caller, and for
// streams on which the client must send more than one message. It blocks the calling thread, but never past the
// deadline.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <variant>

#include "api/errors.hpp"
#include "client/connection.hpp"

struct nghttp2_session;

namespace whitewater::client {

class GrpcCall {
 public:
  // Connects to `endpoint` and queues the message of `request`, which must come from request_of(). The message is not
  // sent until next() is called.
  [[nodiscard]] static std::variant<std::unique_ptr<GrpcCall>, HttpProblem> open(const Endpoint& endpoint,
                                                                                 const Request& request,
                                                                                 Clock::time_point deadline);
  GrpcCall(const GrpcCall&) = delete;
  GrpcCall& operator=(const GrpcCall&) = delete;
  ~GrpcCall();

  // Queues another request message. The method must accept a stream of requests.
  void send(std::string_view message);

  struct Silent {};  // Means that the server sent nothing before the deadline.
  using Read = std::variant<std::string, api::Status, Silent, HttpProblem>;
  // Returns the server's next message. After the last message, returns the status of the gRPC call.
  [[nodiscard]] Read next(Clock::time_point deadline);

 private:
  struct Callbacks;

  GrpcCall(Socket socket, std::size_t message_bytes_max);
  [[nodiscard]] std::optional<Read> take_received();
  [[nodiscard]] std::optional<HttpProblem> flush();

  Socket socket_;
  std::size_t message_bytes_max_;
  nghttp2_session* session_ = nullptr;
  std::int32_t stream_ = 0;
  bool stays_open_ = false;
  std::string unframed_;  // The request bytes that have not been passed to nghttp2 yet.
  std::string unsent_;    // The HTTP/2 frames that have not been written to the socket yet.
  std::string received_;
  std::optional<unsigned> code_;
  std::string status_text_;
  bool is_over_ = false;
};

// Makes a unary gRPC call. An error status is converted to the HTTP response that the JSON gateway would send for it.
[[nodiscard]] HttpAnswer grpc_call(const Endpoint& endpoint, const Request& request, Clock::time_point deadline);

}  // namespace whitewater::client
