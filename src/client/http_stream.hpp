// Reads a streaming HTTP response line by line. The JSON gateway sends each message of a stream as one line. Reading
// blocks the calling thread, and a Wakeup can interrupt it. TCP keepalive detects a member whose machine is down.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "client/connection.hpp"
#include "client/response_parser.hpp"
#include "client/wakeup.hpp"

namespace whitewater::client {

class HttpStream {
 public:
  // Connects and sends the request before the deadline. If `needs_leader` is set, a member without a leader refuses or
  // closes the stream, so that the caller can continue at another member.
  [[nodiscard]] static std::variant<HttpStream, HttpProblem> open(const Endpoint& endpoint, const Request& request,
                                                                  Clock::time_point deadline, bool needs_leader = true);

  struct Line {
    unsigned status = 0;  // The HTTP status of the response that this line belongs to.
    std::string text;
  };
  struct Woken {};
  struct Silent {};  // Means that no complete line arrived before the deadline.
  using Read = std::variant<Line, Woken, Silent, HttpProblem>;
  // Returns the next line of the response. The end of the response is returned as an HttpProblem.
  [[nodiscard]] Read next(const Wakeup& wakeup, Clock::time_point deadline);

 private:
  explicit HttpStream(Socket socket) : socket_(std::move(socket)) {}
  [[nodiscard]] std::optional<std::string> take_line(bool is_end);

  Socket socket_;
  ResponseParser parser_;
  std::size_t searched_ = 0;  // The number of buffered body bytes that are known to contain no newline.
  bool is_closed_ = false;
};

}  // namespace whitewater::client
