// One gRPC call on a connection of its own. It serves where etcd's JSON gateway is off or refuses the caller, and for a
// stream on which the client has to send more than one message. Blocks the calling thread until the deadline at most.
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
  // Connects, and queues the message of `request`, which request_of() has made. Nothing is sent before next().
  [[nodiscard]] static std::variant<std::unique_ptr<GrpcCall>, HttpProblem> open(const Endpoint& endpoint,
                                                                                 const Request& request,
                                                                                 Clock::time_point deadline);
  GrpcCall(const GrpcCall&) = delete;
  GrpcCall& operator=(const GrpcCall&) = delete;
  ~GrpcCall();

  // Queues a further message of a method that takes a stream.
  void send(std::string_view message);

  struct Silent {};  // until the deadline
  using Read = std::variant<std::string, api::Status, Silent, HttpProblem>;
  // Returns the server's next message, or after the last one the status of the call.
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
  std::string unframed_;  // the messages that nghttp2 has not taken yet
  std::string unsent_;    // the frames that the socket has not taken yet
  std::string received_;
  std::optional<unsigned> code_;
  std::string status_text_;
  bool is_over_ = false;
};

// Calls a method that has one answer. A refusal is returned as the JSON gateway would send it.
[[nodiscard]] HttpAnswer grpc_call(const Endpoint& endpoint, const Request& request, Clock::time_point deadline);

}  // namespace whitewater::client
