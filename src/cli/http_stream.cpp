#include "cli/http_stream.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <cerrno>
#include <optional>
#include <utility>

namespace whitewater::cli {
namespace {

constexpr std::uint32_t stream_header_bytes_max = 64U << 10;
constexpr std::size_t stream_read_bytes = 64UL << 10;

// A member whose machine is gone sends nothing, not even an end: the kernel asks after 2 s and gives up after 8 s.
void notice_silence(int fd) {
  const int on = 1, idle_s = 2, interval_s = 2, probes = 3;
  ::setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
  ::setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &idle_s, sizeof idle_s);
  ::setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &interval_s, sizeof interval_s);
  ::setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &probes, sizeof probes);
}

std::string stream_request_text(const std::string& host, const CliRequest& request) {
  // The stream ends where its member has no leader, so that it can go on where there is one.
  return "POST " + request.path + " HTTP/1.1\r\nHost: " + host +
         "\r\nUser-Agent: whitewater\r\nConnection: close\r\nGrpc-Metadata-Hasleader: true\r\n"
         "Content-Type: application/json\r\nContent-Length: " +
         std::to_string(request.body.size()) + "\r\n" + token_line(request) + "\r\n" + request.body;
}

enum class Ready : std::uint8_t { socket, wakeup, deadline };

Ready wait_for_either(int socket, short events, int wakeup, CliClock::time_point deadline) {
  while (true) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - CliClock::now()).count();
    if (left <= 0) return Ready::deadline;
    std::array<pollfd, 2> entries{{{socket, events, 0}, {wakeup, POLLIN, 0}}};
    const int ready = ::poll(entries.data(), entries.size(), static_cast<int>(std::min<long long>(left, 60'000)));
    if (ready > 0) return entries[1].revents != 0 ? Ready::wakeup : Ready::socket;
    if (ready < 0 && errno != EINTR) return Ready::socket;  // the next call on the socket names the error
  }
}

}  // namespace

struct HttpStream::Reader {
  Reader() {
    parser.body_limit(boost::none);  // the length of a line is limited instead
    parser.header_limit(stream_header_bytes_max);
    parser.eager(true);
  }

  // False if the text is not HTTP, or a line is too long.
  bool take(const char* data, std::size_t size) {
    pending.append(data, size);
    boost::system::error_code code;
    while (!pending.empty() && !parser.is_done()) {
      const std::size_t used = parser.put(boost::asio::buffer(pending), code);
      pending.erase(0, used);
      if (code == boost::beast::http::error::need_more) break;
      if (code) return false;
      if (used == 0) break;
    }
    std::string& body = parser.get().body();
    lines.append(body);
    body.clear();
    return lines.size() <= cli_answer_bytes_max;
  }

  // The answer's end ends its last line.
  std::optional<std::string> take_line(bool is_end) {
    const auto end = lines.find('\n', searched);
    if (end == std::string::npos && (!is_end || lines.empty())) {
      searched = lines.size();
      return std::nullopt;
    }
    std::string line = lines.substr(0, end);
    lines.erase(0, end == std::string::npos ? end : end + 1);
    searched = 0;
    return line;
  }

  boost::beast::http::response_parser<boost::beast::http::string_body> parser;
  std::string pending;
  std::string lines;
  std::size_t searched = 0;  // bytes of `lines` without a line end
  bool is_closed = false;
};

HttpStream::HttpStream(Socket socket, std::unique_ptr<Reader> reader)
    : socket_(std::move(socket)), reader_(std::move(reader)) {}
HttpStream::~HttpStream() = default;
HttpStream::HttpStream(HttpStream&&) noexcept = default;

std::variant<HttpStream, HttpProblem> HttpStream::open(const CliEndpoint& endpoint, const CliRequest& request,
                                                       CliClock::time_point deadline) {
  auto connection = open_connection(endpoint, deadline);
  if (auto* problem = std::get_if<HttpProblem>(&connection)) return std::move(*problem);
  auto& socket = std::get<Socket>(connection);
  notice_silence(socket.fd());
  if (auto problem = send_all(socket, stream_request_text(describe(endpoint), request), deadline)) {
    return std::move(*problem);
  }
  return HttpStream(std::move(socket), std::make_unique<Reader>());
}

HttpStream::Read HttpStream::next(const Wakeup& wakeup, CliClock::time_point deadline) {
  std::array<char, stream_read_bytes> chunk{};
  short wait_for = POLLIN;
  while (true) {
    const bool is_end = reader_->is_closed || reader_->parser.is_done();
    if (reader_->parser.is_header_done()) {
      if (auto line = reader_->take_line(is_end)) return Line{reader_->parser.get().result_int(), std::move(*line)};
    }
    if (is_end) return HttpProblem{true, "the member has ended the answer"};
    const Ready ready = wait_for_either(socket_.fd(), wait_for, wakeup.fd(), deadline);
    if (ready == Ready::wakeup) return Woken{};
    if (ready == Ready::deadline) return Silent{};
    Transfer got = socket_.receive(chunk);
    if (got.problem) return std::move(*got.problem);
    wait_for = got.wait_for != 0 ? got.wait_for : POLLIN;
    if (got.wait_for != 0) continue;
    if (got.bytes == 0) {
      reader_->is_closed = true;
    } else if (!reader_->take(chunk.data(), got.bytes)) {
      return HttpProblem{true, "the answer is not HTTP, or too long"};
    }
  }
}

}  // namespace whitewater::cli
