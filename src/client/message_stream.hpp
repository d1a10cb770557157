// MessageStream calls an API method whose response is a stream of messages. It uses gRPC or lines of JSON, depending on
// the endpoint, and logs in first. It blocks the calling thread.
#pragma once

#include "client/grpc.hpp"
#include "client/http_stream.hpp"
#include "client/messages.hpp"

namespace whitewater::client {

class MessageStream {
 public:
  // Logs in and opens the stream. If that fails, the first call of next() returns the error.
  MessageStream(const Endpoint& endpoint, Request request, Clock::time_point deadline);

  // Sends another request on the stream. The endpoint must use gRPC, because a JSON stream cannot do this.
  void send(const Message& request);

  struct Read {
    bool has_message = false;
    // The error message. If it is empty and `has_message` is false, the server sent nothing before the deadline.
    std::string problem{};
  };
  // Reads the next message into `message`, which must be empty. The end of the stream is reported as an error in
  // `problem`.
  [[nodiscard]] Read next(Message& message, Clock::time_point deadline);

 private:
  std::variant<HttpProblem, HttpStream, std::unique_ptr<GrpcCall>> stream_;
};

}  // namespace whitewater::client
