// A connection of a client command, with or without TLS, built on POSIX sockets and poll. The functions block the
// calling thread, but never past their deadline.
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

// The result of a non-blocking read or write. If it has no bytes, no `wait_for` and no problem, the other side has
// closed the connection.
struct Transfer {
  std::size_t bytes = 0;
  short wait_for = 0;  // If not 0, the poll event (POLLIN or POLLOUT) to wait for before trying again.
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

  // Performs the TLS handshake. After it succeeds, all data on this socket is sent and received through TLS.
  [[nodiscard]] std::optional<HttpProblem> start_tls(const Endpoint& endpoint, Clock::time_point deadline);
  // Reads into `space` without blocking. `space` must hold at least 16 KiB, the size of a TLS record (tls.hpp).
  [[nodiscard]] Transfer receive(std::span<char> space);
  [[nodiscard]] Transfer send(std::string_view text);

 private:
  int fd_;
  std::unique_ptr<TlsSession> tls_;  // The TLS session, or null for a plaintext connection.
};

enum class Ready : std::uint8_t { socket, wakeup, deadline };
// Blocks until `socket` is ready for `events`, the descriptor `wakeup` is readable, or the deadline passes.
[[nodiscard]] Ready wait_for_either(int socket, short events, int wakeup, Clock::time_point deadline);
// Blocks until `fd` is ready for `events`. Returns false if the deadline passes first.
[[nodiscard]] inline bool wait_until_ready(int fd, short events, Clock::time_point deadline) {
  return wait_for_either(fd, events, -1, deadline) == Ready::socket;
}

[[nodiscard]] std::variant<Socket, HttpProblem> open_connection(const Endpoint& endpoint, Clock::time_point deadline);

// Sends all of `text`. It is not an error if the server responds early and closes the connection, as it does to refuse
// a large body.
[[nodiscard]] std::optional<HttpProblem> send_all(Socket& socket, std::string_view text, Clock::time_point deadline);

[[nodiscard]] std::string error_text(int code);

}  // namespace whitewater::client
