// HTTP/1.1 in both directions: a client's connection, served by the server's own code and router, and a server's answer
// as the command line reads it. What is read does not depend on how the bytes are cut into pieces.
#include "api/grpc_timeout.hpp"
#include "client/response_parser.hpp"
#include "fuzz/connection.hpp"
#include "net/http/server.hpp"
#include "status/router.hpp"

namespace whitewater::fuzz {
namespace {

class Router final : public net::HttpHandler {
 public:
  net::Awaitable<net::HttpResponse> handle(net::HttpRequest request) override {
    WW_ASSERT(api::parse_grpc_timeout(request.headers.get("grpc-timeout")) <= api::grpc_timeout_max);
    heard.push_back(request.method + " " + request.target + " " + request.body);
    const status::Route route = status::route(request.method, request.target, "1.0.0");
    const auto* answer = std::get_if<api::HttpAnswer>(&route);
    co_return net::HttpResponse{.status = answer != nullptr ? answer->status : 200U, .body = std::move(request.body)};
  }

  std::vector<std::string> heard;
};

std::vector<std::string> requests_in(std::string_view bytes, std::size_t piece_bytes) {
  net::IoContext context(1);
  net::Watchdog watchdog;
  net::MemoryShare answers;
  Router router;
  net::HttpServer server(context.get_executor(), router, watchdog, answers, {.body_bytes_max = 1024});
  const std::string sent = converse(context, server, bytes, piece_bytes);
  WW_ASSERT(sent.empty() ? router.heard.empty() : sent.starts_with("HTTP/1."));
  WW_ASSERT(server.counters().open_connections == 0);
  WW_ASSERT_MSG(server.bodies().held_bytes() == 0, "the memory of requests is given back");
  WW_ASSERT_MSG(answers.held_bytes() == 0, "the memory of answers is given back");
  return router.heard;
}

// Empty unless the bytes hold a whole response.
std::string response_in(std::string_view bytes, std::size_t piece_bytes) {
  client::ResponseParser parser;
  for (Choices pieces(bytes); !pieces.empty();) {
    if (!parser.take(pieces.take(piece_bytes)).empty()) return {};
  }
  parser.on_end();
  return parser.is_done() ? std::to_string(parser.status()) + parser.body() : std::string();
}

}  // namespace

void fuzz_one(std::string_view input) {
  Choices choices(input);
  const bool is_response = choices.chance(4);
  const std::size_t piece_bytes = 1 + choices.u8();
  const std::string_view bytes = choices.rest();
  if (is_response) {
    WW_ASSERT(response_in(bytes, piece_bytes) == response_in(bytes, input.size()));
  } else {
    WW_ASSERT(requests_in(bytes, piece_bytes) == requests_in(bytes, input.size()));
  }
}

std::vector<std::string> fuzz_seeds() {
  using namespace std::string_literals;
  const std::string host = " HTTP/1.1\r\nHost: a\r\n";
  const std::string chunks = "Transfer-Encoding: chunked\r\n\r\n1;a=b\r\n{\r\n1\r\n}\r\n0\r\nTrailer: c\r\n\r\n";
  return {
      "\1\7POST /v3/kv/put" + host + "Grpc-Timeout: 10S\r\nContent-Length: 2\r\n\r\n{}GET /version HTTP/1.0\r\n\r\n",
      "\1\7POST http://a/v3/watch" + host + "Expect: 100-continue\r\n" + chunks,
      "\1\7HEAD /readyz?verbose&exclude=a%20b" + host + "\r\nGET //ui/../health?serializable=true" + host + "\r\n",
      "\1\7GET /whitewater/top?prefix=/a/&rows=20" + host + "\r\nPOST /whitewater/restore?offset=9" + host + "\r\n",
      "\0\7HTTP/1.1 200 OK\r\n"s + chunks,
      "\0\7HTTP/1.1 503 Unavailable\r\nContent-Length: 2\r\n\r\n{}"s,
      "\0\7HTTP/1.0 200 OK\r\n\r\nuntil the end"s};
}

}  // namespace whitewater::fuzz
