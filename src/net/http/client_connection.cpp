#include "net/http/client_connection.hpp"

#include <openssl/x509_vfy.h>

#include <boost/asio/ssl/context.hpp>
#include <boost/asio/ssl/host_name_verification.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/write.hpp>
#include <utility>

#include "base/assert.hpp"
#include "net/socket_util.hpp"

namespace whitewater::net {
namespace {

namespace ssl = asio::ssl;

constexpr std::size_t client_read_bytes_initial = 16UL << 10;

bool is_address(const std::string& host) {
  error_code error;
  asio::ip::make_address(host, error);
  return !error;
}

}  // namespace

bool is_safe_to_repeat(const HttpCall& call) { return call.method == "GET" || call.method == "HEAD"; }

struct HttpClientConnection::Tls {
  explicit Tls(TcpSocket& socket) : context(ssl::context::tls_client), stream(socket, *context) {}
  Tls(TcpSocket& socket, SharedContext shared) : given(std::move(shared)), stream(socket, SSL_new(given.get())) {}

  std::optional<ssl::context> context;
  SharedContext given;
  ssl::stream<TcpSocket&> stream;
};

HttpClientConnection::HttpClientConnection(Executor executor, Options options)
    : socket_(executor),
      options_(std::move(options)),
      buffer_(client_read_bytes_initial, options_.header_bytes_max + client_read_bytes_initial) {
  WW_ASSERT(is_field_text(options_.host));
}

HttpClientConnection::~HttpClientConnection() = default;

void HttpClientConnection::close() {
  socket_.close();  // without TLS's closing message: no request depends on it
  tls_.reset();
  buffer_.clear();
}

error_code HttpClientConnection::fail(Stage stage, const std::string& what, const error_code& error) {
  close();
  if (is_cancelled(error)) return error;
  failure_ = {stage, what + ": " + error.message()};
  return stage == Stage::exchange ? make_error_code(base::Errc::connection_lost) : error;
}

base::Result<void> HttpClientConnection::prepare_tls(const TlsServer& server) {
  tls_ = std::make_unique<Tls>(socket_);
  ssl::context& context = *tls_->context;
  error_code error;
  SSL_CTX_set_min_proto_version(context.native_handle(), TLS1_2_VERSION);
  context.add_certificate_authority(asio::buffer(server.authorities), error);
  if (error) return fail(Stage::authorities, "the CA bundle is not readable", error);
  // The bundle may hold an intermediate authority whose root the client never sees, as that of a Kubernetes cluster
  // does. So every certificate in it is trusted by itself.
  X509_STORE_set_flags(SSL_CTX_get_cert_store(context.native_handle()), X509_V_FLAG_PARTIAL_CHAIN);
  tls_->stream.set_verify_mode(ssl::verify_peer, error);
  if (error) return fail(Stage::authorities, "TLS", error);
  // Checks an address as well as a name, each against the alternative names of its kind.
  const auto verify = [check = ssl::host_name_verification(server.name)](bool is_trusted,
                                                                         ssl::verify_context& certificate) {
    if (check(is_trusted, certificate)) return true;
    if (is_trusted) X509_STORE_CTX_set_error(certificate.native_handle(), X509_V_ERR_HOSTNAME_MISMATCH);
    return false;
  };
  tls_->stream.set_verify_callback(verify, error);
  if (error) return fail(Stage::authorities, "TLS", error);
  return {};
}

Awaitable<base::Result<void>> HttpClientConnection::connect(Endpoint endpoint, std::optional<TlsServer> tls) {
  close();
  failure_ = {};
  if (tls && tls->context) {
    tls_ = std::make_unique<Tls>(socket_, tls->context);
  } else if (tls) {
    if (const auto prepared = prepare_tls(*tls); !prepared) co_return prepared.error();
  }
  if (tls && !tls->name.empty() && !is_address(tls->name))
    SSL_set_tlsext_host_name(tls_->stream.native_handle(), tls->name.c_str());
  const std::string place = describe(endpoint);
  const auto [error] = co_await socket_.async_connect(endpoint, as_result);
  if (error) co_return fail(Stage::connect, "no connection to " + place, error);
  set_stream_options(socket_, options_.user_timeout);
  if (!tls_) co_return base::Result<void>();
  const auto [tls_error] = co_await tls_->stream.async_handshake(ssl::stream_base::client, as_result);
  if (tls_error) {
    const auto verdict = SSL_get_verify_result(tls_->stream.native_handle());
    const auto reason = verdict == X509_V_OK ? "" : std::string(" (") + X509_verify_cert_error_string(verdict) + ")";
    co_return fail(Stage::tls, "TLS with " + place + reason, tls_error);
  }
  co_return base::Result<void>();
}

void HttpClientConnection::write_request(const HttpCall& call) {
  out_.clear();
  out_.append(call.method).append(" ").append(call.target).append(" HTTP/1.1\r\nHost: ").append(options_.host);
  for (const auto& [name, value] : call.headers) {
    WW_ASSERT(is_field_text(name));
    WW_ASSERT(is_field_text(value));
    out_.append("\r\n").append(name).append(": ").append(value);
  }
  if (!call.body.empty() || !is_safe_to_repeat(call)) {
    out_.append("\r\nContent-Length: ").append(std::to_string(call.body.size()));
  }
  out_.append("\r\n\r\n").append(call.body);
}

Awaitable<base::Result<void>> HttpClientConnection::ask(HttpCall call, std::size_t body_bytes_max) {
  WW_ASSERT(is_connected());
  failure_ = {};
  has_received_ = false;
  scanned_bytes_ = 0;
  parser_.emplace(HttpLimits{body_bytes_max, options_.header_bytes_max});
  parser_->skip(call.method == "HEAD");
  parser_->eager(true);
  write_request(call);
  const auto [error, size] = co_await (tls_ ? asio::async_write(tls_->stream, asio::buffer(out_), as_result)
                                            : asio::async_write(socket_, asio::buffer(out_), as_result));
  if (error) co_return fail(Stage::exchange, "sending a request", error);
  WW_ASSERT(size == out_.size());
  while (!parser_->is_header_done()) {
    if (const auto read = co_await read_more(); !read) co_return read.error();
  }
  co_return base::Result<void>();
}

Awaitable<base::Result<void>> HttpClientConnection::read_body() {
  WW_ASSERT(parser_.has_value());
  while (!parser_->is_done()) {
    if (const auto read = co_await read_more(); !read) co_return read.error();
  }
  co_return base::Result<void>();
}

// Waits for bytes and gives them to the parser.
Awaitable<base::Result<void>> HttpClientConnection::read_more() {
  if (!is_connected()) co_return base::Errc::connection_lost;
  if (buffer_.is_full()) {
    (void)fail(Stage::exchange, "the answer", base::Errc::limit_exceeded);
    co_return base::Errc::limit_exceeded;
  }
  const auto room = asio::buffer(buffer_.prepare());
  const auto [error, size] =
      co_await (tls_ ? tls_->stream.async_read_some(room, as_result) : socket_.async_read_some(room, as_result));
  if (error) {
    // Servers end TLS without its closing message, which is an error of its own.
    const bool is_end = error == asio::error::eof || (tls_ && !is_cancelled(error));
    const bool is_body_until_end = parser_->is_header_done() && parser_->need_eof();
    if (!is_end || !is_body_until_end) co_return fail(Stage::exchange, "the connection was cut", error);
    error_code parse_error;
    parser_->put_eof(parse_error);
    close();
    if (parse_error) co_return base::Errc::connection_lost;
    co_return base::Result<void>();
  }
  buffer_.commit(size);
  has_received_ = true;
  co_return parse();
}

base::Result<void> HttpClientConnection::parse() {
  while (!buffer_.empty() && !parser_->is_done()) {
    error_code error;
    const auto bytes = buffer_.view();
    const auto size = parser_->put(asio::const_buffer(bytes.data(), bytes.size()), error);
    buffer_.consume(size);
    if (error == http::error::need_more) return {};
    if (error) {
      (void)fail(Stage::exchange, "the answer", error);
      const bool is_too_large = parser_->is_body_too_large || error == http::error::header_limit;
      return is_too_large ? base::Errc::limit_exceeded : base::Errc::malformed;
    }
    if (size == 0) return {};
  }
  return {};
}

Awaitable<base::Result<std::optional<std::string>>> HttpClientConnection::read_line() {
  WW_ASSERT(parser_.has_value());
  auto& body = parser_->body;
  while (true) {
    const auto end = body.find('\n', scanned_bytes_);
    if (end != std::string::npos) {
      std::string line = body.substr(0, end);
      body.erase(0, end + 1);
      scanned_bytes_ = 0;
      co_return line;
    }
    scanned_bytes_ = body.size();
    if (parser_->is_done()) {
      scanned_bytes_ = 0;
      if (body.empty()) co_return std::optional<std::string>();
      co_return std::exchange(body, {});  // the last line has no end
    }
    if (const auto read = co_await read_more(); !read) co_return read.error();
  }
}

HttpReply HttpClientConnection::take_reply() {
  WW_ASSERT(parser_.has_value());
  if (!parser_->is_done() || !parser_->keep_alive()) close();
  return {.status = parser_->status, .headers = std::move(parser_->headers), .body = std::move(parser_->body)};
}

}  // namespace whitewater::net
