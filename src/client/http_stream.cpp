#include "client/http_stream.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <utility>

namespace whitewater::client {
namespace {

// Enables TCP keepalive, because a member whose machine is down never closes the connection. The kernel starts probing
// after 2 s of silence, and gives up after 8 s.
void notice_silence(int fd) {
  const int on = 1, idle_s = 2, interval_s = 2, probes = 3;
  ::setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
  ::setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &idle_s, sizeof idle_s);
  ::setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &interval_s, sizeof interval_s);
  ::setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &probes, sizeof probes);
}

}  // namespace

std::variant<HttpStream, HttpProblem> HttpStream::open(const Endpoint& endpoint, const Request& request,
                                                       Clock::time_point deadline, bool needs_leader) {
  auto connection = open_connection(endpoint, deadline);
  if (auto* problem = std::get_if<HttpProblem>(&connection)) return std::move(*problem);
  auto& socket = std::get<Socket>(connection);
  notice_silence(socket.fd());
  const std::string field = needs_leader ? "Grpc-Metadata-Hasleader: true" : "Accept: application/json";
  const std::string text = request_text(describe(endpoint), request, field);
  if (auto problem = send_all(socket, text, deadline)) return std::move(*problem);
  return HttpStream(std::move(socket));
}

// Removes the next complete line from the buffered body and returns it. At the end of the response (`is_end`), the
// remaining bytes count as a line even without a newline.
std::optional<std::string> HttpStream::take_line(bool is_end) {
  std::string& lines = parser_.body();
  const auto end = lines.find('\n', searched_);
  if (end == std::string::npos && (!is_end || lines.empty())) {
    searched_ = lines.size();
    return std::nullopt;
  }
  std::string line = lines.substr(0, end);
  lines.erase(0, end == std::string::npos ? end : end + 1);
  searched_ = 0;
  return line;
}

HttpStream::Read HttpStream::next(const Wakeup& wakeup, Clock::time_point deadline) {
  std::array<char, read_bytes> chunk{};
  short wait_for = POLLIN;
  while (true) {
    const bool is_end = is_closed_ || parser_.is_done();
    if (auto line = take_line(is_end)) return Line{parser_.status(), std::move(*line)};
    if (is_end) return HttpProblem{true, "the member has ended the answer"};
    const Ready ready = wait_for_either(socket_.fd(), wait_for, wakeup.fd(), deadline);
    if (ready == Ready::wakeup) return Woken{};
    if (ready == Ready::deadline) return Silent{};
    Transfer got = socket_.receive(chunk);
    if (got.problem) return std::move(*got.problem);
    wait_for = got.wait_for != 0 ? got.wait_for : POLLIN;
    if (got.wait_for != 0) continue;
    is_closed_ = got.bytes == 0;
    // Complete lines are removed from the body, so this limits the length of one line and not of the whole response.
    if (!parser_.take({chunk.data(), got.bytes}).empty() || parser_.body().size() > answer_bytes_max) {
      return HttpProblem{true, "the answer is not HTTP, or too long"};
    }
  }
}

}  // namespace whitewater::client
