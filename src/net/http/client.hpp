// HttpClient: calls to one server over one connection that is kept. One request at a time. Reconnects when the server
// closed the connection between requests. Does not resolve names and does not follow redirects. Its connection can do
// more: see HttpClientConnection for answers that come line by line.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "net/http/client_connection.hpp"
#include "net/reactor.hpp"

namespace whitewater::net {

struct HttpClientOptions {
  base::Duration connect_timeout = base::seconds(2);
  base::Duration request_timeout = base::seconds(10);  // from the first byte sent to the last received
  std::size_t body_bytes_max = 64UL << 20;
  std::uint32_t header_bytes_max = 64U << 10;
  std::optional<TlsServer> tls{};
};

class HttpClient {
 public:
  // `host` goes into the Host field.
  HttpClient(Executor executor, Endpoint endpoint, std::string host, HttpClientOptions options = {});

  // Errors: timed_out (outcome unknown), connection_lost, malformed, limit_exceeded, or the socket's error. After any
  // of them the next call connects anew. A GET or HEAD on a kept connection that the server had closed is sent once
  // more.
  Awaitable<base::Result<HttpReply>> call(HttpCall request);
  void close() { connection_.close(); }
  [[nodiscard]] bool is_connected() const { return connection_.is_connected(); }

 private:
  Awaitable<base::Result<HttpReply>> attempt(HttpCall request);
  Awaitable<base::Result<HttpReply>> exchange(HttpCall request);

  Endpoint endpoint_;
  HttpClientOptions options_;
  HttpClientConnection connection_;
};

}  // namespace whitewater::net
