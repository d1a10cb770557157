#include "cli/http.hpp"

#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <cerrno>
#include <charconv>
#include <utility>
#include <vector>

#include "cli/connection.hpp"
#include "net/http/local_door.hpp"

namespace whitewater::cli {
namespace {

namespace http = boost::beast::http;

constexpr std::size_t read_bytes = 64UL << 10;
constexpr std::uint32_t header_bytes_max = 64U << 10;

std::string request_text(const std::string& host, const CliRequest& request, CliClock::time_point deadline) {
  const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(deadline - CliClock::now()).count();
  std::string text = (request.body.empty() ? "GET " : "POST ") + request.path + " HTTP/1.1\r\nHost: " + host +
                     "\r\nUser-Agent: whitewater\r\nConnection: close\r\n";
  text += token_line(request);
  text += "Grpc-Timeout: " + std::to_string(std::max<long long>(left, 1)) + "m\r\n";
  if (!request.body.empty()) {
    text += "Content-Type: application/json\r\nContent-Length: " + std::to_string(request.body.size()) + "\r\n";
  }
  return text + "\r\n" + request.body;
}

std::variant<HttpReply, HttpProblem> read_reply(Socket& socket, CliClock::time_point deadline) {
  http::response_parser<http::string_body> parser;
  parser.body_limit(cli_answer_bytes_max);
  parser.header_limit(header_bytes_max);
  parser.eager(true);
  std::string pending;
  std::vector<char> chunk(read_bytes);
  boost::system::error_code code;
  while (!parser.is_done()) {
    Transfer got = socket.receive(chunk);
    if (got.problem) return std::move(*got.problem);
    if (got.wait_for != 0) {
      if (!wait_until_ready(socket.fd(), got.wait_for, deadline)) return HttpProblem{true, "no answer in time"};
      continue;
    }
    if (got.bytes == 0) {
      if (!parser.got_some()) {
        // As a server with TLS does when it is asked without.
        const char* next_step = socket.has_tls() ? "" : "; if the server wants TLS, write https:// before the endpoint";
        return HttpProblem{true, std::string("the connection was closed without an answer") + next_step};
      }
      parser.put_eof(code);
      if (code) return HttpProblem{true, "the connection was closed in the middle of the answer"};
      break;
    }
    pending.append(chunk.data(), got.bytes);
    while (!pending.empty() && !parser.is_done()) {
      const std::size_t used = parser.put(boost::asio::buffer(pending), code);
      pending.erase(0, used);
      if (code == http::error::need_more) break;
      if (code) return HttpProblem{true, "the answer is not HTTP (" + code.message() + ")"};
      if (used == 0) break;
    }
  }
  return HttpReply{parser.get().result_int(), std::move(parser.get().body())};
}

std::variant<HttpReply, HttpProblem> converse(Socket& socket, const std::string& text, CliClock::time_point deadline) {
  if (auto problem = send_all(socket, text, deadline)) return std::move(*problem);
  return read_reply(socket, deadline);
}

}  // namespace

std::variant<HttpReply, HttpProblem> http_call(const CliEndpoint& endpoint, const CliRequest& request,
                                               CliClock::time_point deadline) {
  auto connection = open_connection(endpoint, deadline);
  if (auto* problem = std::get_if<HttpProblem>(&connection)) return std::move(*problem);
  return converse(std::get<Socket>(connection), request_text(describe(endpoint), request, deadline), deadline);
}

std::variant<HttpReply, HttpProblem> http_call_beside(const std::string& member_id, const CliRequest& request,
                                                      CliClock::time_point deadline) {
  std::uint64_t id = 0;
  constexpr int hexadecimal = 16;
  std::from_chars(member_id.data(), member_id.data() + member_id.size(), id, hexadecimal);
  const net::LocalEndpoint door = net::local_door_of(base::NodeId(id));
  Socket socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (socket.fd() < 0 || ::connect(socket.fd(), door.data(), static_cast<socklen_t>(door.size())) != 0) {
    return HttpProblem{false, error_text(errno)};
  }
  ucred member{};
  socklen_t size = sizeof member;
  ::getsockopt(socket.fd(), SOL_SOCKET, SO_PEERCRED, &member, &size);
  if (::geteuid() != 0 && ::geteuid() != member.uid) return HttpProblem{false, "the member runs as another user"};
  return converse(socket, request_text("localhost", request, deadline), deadline);
}

}  // namespace whitewater::cli
