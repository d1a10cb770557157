// An HTTP answer that goes on: its lines one by one as they arrive, as the JSON gateway sends the messages of a stream.
// Blocks the calling thread. The kernel notices a member whose machine is gone; a Wakeup ends a wait earlier.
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
  // Connects and sends the request before the deadline. A stream that `needs_leader` is refused, or ends, where its member
  // has none. So it can go on where there is one.
  [[nodiscard]] static std::variant<HttpStream, HttpProblem> open(const Endpoint& endpoint, const Request& request,
                                                                  Clock::time_point deadline, bool needs_leader = true);

  struct Line {
    unsigned status = 0;  // of the answer
    std::string text;
  };
  struct Woken {};
  struct Silent {};  // until the deadline
  using Read = std::variant<Line, Woken, Silent, HttpProblem>;
  // The next line. The end of the answer is a problem, too.
  [[nodiscard]] Read next(const Wakeup& wakeup, Clock::time_point deadline);

 private:
  explicit HttpStream(Socket socket) : socket_(std::move(socket)) {}
  [[nodiscard]] std::optional<std::string> take_line(bool is_end);

  Socket socket_;
  ResponseParser parser_;
  std::size_t searched_ = 0;  // bytes of the body without a line end
  bool is_closed_ = false;
};

}  // namespace whitewater::client
