#include "client/connection.hpp"

#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <memory>
#include <utility>
#include <vector>

#include "client/tls.hpp"

namespace whitewater::client {
namespace {

// The connect timeout is short, so that an address that never answers leaves time to try the other endpoints.
constexpr auto connect_timeout = std::chrono::seconds(2);
constexpr auto handshake_timeout = std::chrono::seconds(5);

// Connects `socket` to `address`. Returns an empty string on success, and the error message otherwise.
std::string connect_to(const Socket& socket, const addrinfo& address, Clock::time_point deadline) {
  if (::connect(socket.fd(), address.ai_addr, address.ai_addrlen) == 0) return {};
  if (errno != EINPROGRESS) return error_text(errno);
  if (!wait_until_ready(socket.fd(), POLLOUT, deadline)) return "no answer to the connection attempt in time";
  int code = 0;
  socklen_t size = sizeof code;
  ::getsockopt(socket.fd(), SOL_SOCKET, SO_ERROR, &code, &size);
  return code == 0 ? std::string{} : error_text(code);
}

bool must_wait(int code) { return code == EAGAIN || code == EWOULDBLOCK; }

std::variant<Socket, HttpProblem> connect_to_host(const base::HostPort& endpoint, Clock::time_point deadline) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_flags = AI_ADDRCONFIG;
  addrinfo* found = nullptr;
  const int code = ::getaddrinfo(endpoint.host.c_str(), std::to_string(endpoint.port).c_str(), &hints, &found);
  if (code != 0) return HttpProblem{false, ::gai_strerror(code)};
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(found, &::freeaddrinfo);
  std::string problem = "no address";
  for (const addrinfo* address = found; address != nullptr; address = address->ai_next) {
    Socket socket(::socket(address->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    if (socket.fd() < 0) {
      problem = error_text(errno);
      continue;
    }
    problem = connect_to(socket, *address, std::min(deadline, Clock::now() + connect_timeout));
    if (!problem.empty()) continue;
    const int on = 1;
    ::setsockopt(socket.fd(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    return socket;
  }
  return HttpProblem{false, std::move(problem)};
}

// Returns the error for a connection that the server closed before the request was sent. With TLS, the server may have
// sent an alert that gives the reason.
HttpProblem problem_of_end(Socket& socket) {
  std::vector<char> last_words(tls_record_bytes_max);
  Transfer last = socket.receive(last_words);
  if (last.problem && last.problem->is_explained) return std::move(*last.problem);
  return {false, "the connection was closed before the request"};
}

}  // namespace

Socket::Socket(int fd) : fd_(fd) {}
Socket::Socket(Socket&& other) noexcept : fd_(std::exchange(other.fd_, -1)), tls_(std::move(other.tls_)) {}
Socket::~Socket() {
  if (fd_ >= 0) ::close(fd_);
}

std::optional<HttpProblem> Socket::start_tls(const Endpoint& endpoint, Clock::time_point deadline) {
  auto prepared = TlsSession::prepare(fd_, endpoint);
  if (auto* problem = std::get_if<std::string>(&prepared)) return HttpProblem{false, std::move(*problem), true};
  tls_ = std::move(std::get<std::unique_ptr<TlsSession>>(prepared));
  while (true) {
    Transfer step = tls_->handshake();
    if (step.problem || step.wait_for == 0) return std::move(step.problem);
    if (!wait_until_ready(fd_, step.wait_for, deadline)) {
      return HttpProblem{false, "no TLS handshake in time" + tls_->plain_hint(), true};
    }
  }
}

Transfer Socket::receive(std::span<char> space) {
  if (tls_) return tls_->receive(space);
  while (true) {
    const ssize_t got = ::recv(fd_, space.data(), space.size(), 0);
    if (got >= 0) return {.bytes = static_cast<std::size_t>(got)};
    if (must_wait(errno)) return {.wait_for = POLLIN};
    if (errno != EINTR) return {.problem = HttpProblem{true, error_text(errno)}};
  }
}

Transfer Socket::send(std::string_view text) {
  if (tls_) return tls_->send(text);
  while (true) {
    const ssize_t sent = ::send(fd_, text.data(), text.size(), MSG_NOSIGNAL);
    if (sent >= 0) return {.bytes = static_cast<std::size_t>(sent)};
    if (must_wait(errno)) return {.wait_for = POLLOUT};
    if (errno == EPIPE || errno == ECONNRESET) return {};
    if (errno != EINTR) return {.problem = HttpProblem{false, error_text(errno)}};
  }
}

std::string error_text(int code) { return std::strerror(code); }

Ready wait_for_either(int socket, short events, int wakeup, Clock::time_point deadline) {
  while (true) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now()).count();
    if (left <= 0) return Ready::deadline;
    std::array<pollfd, 2> entries{{{socket, events, 0}, {wakeup, POLLIN, 0}}};
    const int ready = ::poll(entries.data(), entries.size(), static_cast<int>(std::min<long long>(left, 60'000)));
    if (ready > 0) return entries[1].revents != 0 ? Ready::wakeup : Ready::socket;
    if (ready < 0 && errno != EINTR) return Ready::socket;  // The next operation on the socket reports the error.
  }
}

std::variant<Socket, HttpProblem> open_connection(const Endpoint& endpoint, Clock::time_point deadline) {
  auto connection = connect_to_host(endpoint.address, deadline);
  auto* socket = std::get_if<Socket>(&connection);
  if (socket == nullptr || (!endpoint.tls && !endpoint.member)) return connection;
  if (auto problem = socket->start_tls(endpoint, std::min(deadline, Clock::now() + handshake_timeout))) {
    if (endpoint.member && endpoint.member->are_optional) return connect_to_host(endpoint.address, deadline);
    return std::move(*problem);
  }
  return connection;
}

std::optional<HttpProblem> send_all(Socket& socket, std::string_view text, Clock::time_point deadline) {
  const std::size_t size = text.size();
  while (!text.empty()) {
    Transfer sent = socket.send(text);
    text.remove_prefix(sent.bytes);
    if (sent.bytes > 0) continue;
    const bool may_have_arrived = text.size() < size;
    if (sent.problem) return HttpProblem{may_have_arrived, std::move(sent.problem->text)};
    if (sent.wait_for == 0) {
      if (may_have_arrived) return std::nullopt;
      return problem_of_end(socket);
    }
    if (!wait_until_ready(socket.fd(), sent.wait_for, deadline)) {
      return HttpProblem{may_have_arrived, "timed out while sending"};
    }
  }
  return std::nullopt;
}

}  // namespace whitewater::client
