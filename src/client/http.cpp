#include "client/http.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <utility>
#include <vector>

#include "client/connection.hpp"
#include "client/grpc.hpp"
#include "client/response_parser.hpp"
#include "net/http/local_door_name.hpp"

namespace whitewater::client {
namespace {

HttpAnswer read_reply(Socket& socket, std::size_t bytes_max, Clock::time_point deadline) {
  ResponseParser parser;
  std::vector<char> chunk(read_bytes);
  while (!parser.is_done()) {
    Transfer got = socket.receive(chunk);
    if (got.problem) return std::move(*got.problem);
    if (got.wait_for != 0) {
      if (!wait_until_ready(socket.fd(), got.wait_for, deadline)) return HttpProblem{true, "no answer in time"};
      continue;
    }
    if (got.bytes == 0) {
      if (!parser.has_begun()) {
        // A TLS server closes the connection without a response when it gets a plaintext request, so suggest https://.
        const char* next_step = socket.has_tls() ? "" : "; if the server wants TLS, write https:// before the endpoint";
        return HttpProblem{true, std::string("the connection was closed without an answer") + next_step};
      }
      parser.on_end();
      if (!parser.is_done()) return HttpProblem{true, "the connection was closed in the middle of the answer"};
    }
    const std::string problem = parser.take({chunk.data(), got.bytes});
    if (parser.body().size() > bytes_max) return HttpProblem{true, std::string(answer_too_long), true};
    if (!problem.empty()) return HttpProblem{true, "the answer is not HTTP (" + problem + ")"};
  }
  return HttpReply{parser.status(), std::move(parser.body())};
}

HttpAnswer converse(Socket& socket, const std::string& host, const Request& request, Clock::time_point deadline) {
  const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(deadline - Clock::now()).count();
  const std::string timeout = "Grpc-Timeout: " + std::to_string(std::max<long long>(left, 1)) + "m";
  if (auto problem = send_all(socket, request_text(host, request, timeout), deadline)) return std::move(*problem);
  return read_reply(socket, request.answer_bytes_max, deadline);
}

}  // namespace

std::string request_text(const std::string& host, const Request& request, const std::string& field) {
  std::string text = (request.body.empty() ? "GET " : "POST ") + request.path + " HTTP/1.1\r\nHost: " + host +
                     "\r\nUser-Agent: whitewater\r\nConnection: close\r\n" + field + "\r\n";
  if (!request.token.empty()) text += "Authorization: " + request.token + "\r\n";
  if (!request.body.empty()) {
    text += "Content-Type: application/json\r\nContent-Length: " + std::to_string(request.body.size()) + "\r\n";
  }
  return text + "\r\n" + request.body;
}

HttpAnswer http_call(const Endpoint& endpoint, const Request& request, Clock::time_point deadline) {
  if (endpoint.speaks_grpc) return grpc_call(endpoint, request, deadline);
  auto connection = open_connection(endpoint, deadline);
  if (auto* problem = std::get_if<HttpProblem>(&connection)) return std::move(*problem);
  return converse(std::get<Socket>(connection), describe(endpoint), request, deadline);
}

HttpAnswer http_call_beside(base::NodeId member, const Request& request, Clock::time_point deadline) {
  const std::string name = net::local_door_name(member);
  sockaddr_un address{AF_UNIX, {}};
  const auto length =
      static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + name.copy(address.sun_path, name.size()));
  Socket socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (socket.fd() < 0 || ::connect(socket.fd(), reinterpret_cast<const sockaddr*>(&address), length) != 0) {
    return HttpProblem{false, error_text(errno)};
  }
  ucred owner{};
  socklen_t size = sizeof owner;
  ::getsockopt(socket.fd(), SOL_SOCKET, SO_PEERCRED, &owner, &size);
  if (::geteuid() != 0 && ::geteuid() != owner.uid) return HttpProblem{false, "the member runs as another user"};
  return converse(socket, "localhost", request, deadline);
}

}  // namespace whitewater::client
