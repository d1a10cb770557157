// HttpClientConnection: the client's end of one HTTP/1.1 connection, plain or with TLS. One request at a time; an answer
// is read as a whole, or line by line as it comes. Owned by a client, which decides when to connect and what to send
// again: HttpClient, or discovery's KubernetesClient. Reactor thread. No time-outs of its own: its owner cancels.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "net/http/message.hpp"
#include "net/http/parser.hpp"
#include "net/read_buffer.hpp"
#include "net/socket.hpp"
#include "net/tls_context.hpp"

namespace whitewater::net {

struct HttpCall {
  std::string method = "POST";
  std::string target;
  std::string body = {};
  std::vector<std::pair<std::string, std::string>> headers = {};
};

struct HttpReply {
  unsigned status = 0;
  HttpHeaders headers;
  std::string body;
};

// True for methods that a server may be asked twice without harm.
[[nodiscard]] bool is_safe_to_repeat(const HttpCall& call);

// Whom a TLS connection expects to reach.
struct TlsServer {
  std::string name;         // or address, without brackets; the server's certificate must have it
  std::string authorities;  // PEM; each is trusted by itself
  SharedContext context{};  // in place of `authorities`: it checks the server itself, and may show a certificate
};

struct HttpConnectionFailure {
  enum class Stage : std::uint8_t { none, authorities, connect, tls, exchange };
  Stage stage = Stage::none;
  std::string text;
};

class HttpClientConnection {
 public:
  struct Options {
    std::string host;  // goes into the Host field
    std::uint32_t header_bytes_max = 64U << 10;
    base::Duration user_timeout = base::seconds(10);  // TCP_USER_TIMEOUT
  };

  HttpClientConnection(Executor executor, Options options);
  ~HttpClientConnection();
  HttpClientConnection(const HttpClientConnection&) = delete;
  HttpClientConnection& operator=(const HttpClientConnection&) = delete;

  // Every error of these four closes the connection, or asks for close(); failure() says in words what it was.
  // connect(): the socket's error, or that of TLS.
  Awaitable<base::Result<void>> connect(Endpoint endpoint, std::optional<TlsServer> tls = std::nullopt);
  // Sends a request, and reads the head of its answer. `body_bytes_max` bounds what is held of the body at once.
  // Errors: connection_lost, malformed, limit_exceeded; operation_aborted when it was cancelled.
  Awaitable<base::Result<void>> ask(HttpCall call, std::size_t body_bytes_max);
  // Reads the rest of the answer. Errors as ask().
  Awaitable<base::Result<void>> read_body();
  // The next line of the body, without its end; nothing after the last one. Errors as ask(); a line that the end of the
  // connection cut is dropped.
  Awaitable<base::Result<std::optional<std::string>>> read_line();
  void close();

  [[nodiscard]] bool is_connected() const { return socket_.is_open(); }
  // Whether any byte of an answer came since the last request.
  [[nodiscard]] bool has_received() const { return has_received_; }
  // What has been read of the answer, and is not read again. Closes the connection if the answer was its last, or has
  // not ended yet.
  [[nodiscard]] HttpReply take_reply();
  [[nodiscard]] unsigned status() const { return parser_->status; }
  [[nodiscard]] const HttpHeaders& headers() const { return parser_->headers; }
  [[nodiscard]] const HttpConnectionFailure& failure() const { return failure_; }

 private:
  struct Tls;
  using Stage = HttpConnectionFailure::Stage;

  base::Result<void> prepare_tls(const TlsServer& server);
  void write_request(const HttpCall& call);
  Awaitable<base::Result<void>> read_more();
  base::Result<void> parse();
  error_code fail(Stage stage, const std::string& what, const error_code& error);

  TcpSocket socket_;
  Options options_;
  std::unique_ptr<Tls> tls_;
  std::optional<HttpResponseParser> parser_;
  std::string out_;
  ReadBuffer buffer_;
  std::size_t scanned_bytes_ = 0;  // of the body, without a line's end
  bool has_received_ = false;
  HttpConnectionFailure failure_;
};

}  // namespace whitewater::net
