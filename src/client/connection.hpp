// One connection of a client command: POSIX sockets with poll, with or without TLS. Blocks the calling thread, never for
// longer than the deadline.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "client/http.hpp"

namespace whitewater::client {

class TlsSession;

// What a call has moved that does not wait. No bytes, nothing to wait for and no problem: the other side has ended.
struct Transfer {
  std::size_t bytes = 0;
  short wait_for = 0;  // POLLIN or POLLOUT, then call again
  std::optional<HttpProblem> problem = std::nullopt;
};

class Socket {
 public:
  explicit Socket(int fd);
  ~Socket();
  Socket(Socket&& other) noexcept;
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;
  Socket& operator=(Socket&&) = delete;
  [[nodiscard]] int fd() const { return fd_; }
  [[nodiscard]] bool has_tls() const { return tls_ != nullptr; }

  // From now on everything is sent and received in TLS.
  [[nodiscard]] std::optional<HttpProblem> start_tls(const Endpoint& endpoint, Clock::time_point deadline);
  // `space` has at least 16 KiB (tls.hpp).
  [[nodiscard]] Transfer receive(std::span<char> space);
  [[nodiscard]] Transfer send(std::string_view text);

 private:
  int fd_;
  std::unique_ptr<TlsSession> tls_;  // null: plain
};

enum class Ready : std::uint8_t { socket, wakeup, deadline };
// Until the socket is ready for `events`, or the descriptor `wakeup` is readable.
[[nodiscard]] Ready wait_for_either(int socket, short events, int wakeup, Clock::time_point deadline);
// False at the deadline.
[[nodiscard]] inline bool wait_until_ready(int fd, short events, Clock::time_point deadline) {
  return wait_for_either(fd, events, -1, deadline) == Ready::socket;
}

[[nodiscard]] std::variant<Socket, HttpProblem> open_connection(const Endpoint& endpoint, Clock::time_point deadline);

// Sends all. If the server answers early and closes, as it does to refuse a large body, that is no failure of sending.
[[nodiscard]] std::optional<HttpProblem> send_all(Socket& socket, std::string_view text, Clock::time_point deadline);

[[nodiscard]] std::string error_text(int code);

}  // namespace whitewater::client
