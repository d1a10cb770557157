// MessageStream: a method whose answer is a stream of messages, by gRPC or as lines of JSON, whichever the endpoint speaks.
// It logs in first. Blocks the calling thread.
#pragma once

#include "client/grpc.hpp"
#include "client/http_stream.hpp"
#include "client/messages.hpp"

namespace whitewater::client {

class MessageStream {
 public:
  // If this fails, the first next() returns the problem.
  MessageStream(const Endpoint& endpoint, Request request, Clock::time_point deadline);

  // Sends a further request, which only gRPC can do.
  void send(const Message& request);

  struct Read {
    bool has_message = false;
    std::string problem{};  // empty without a message: the server was silent until the deadline
  };
  // Reads the next message into `message`, which must be empty. The end of the stream is a problem too.
  [[nodiscard]] Read next(Message& message, Clock::time_point deadline);

 private:
  std::variant<HttpProblem, HttpStream, std::unique_ptr<GrpcCall>> stream_;
};

}  // namespace whitewater::client
