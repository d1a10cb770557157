#include "net/http/client.hpp"

#include <utility>

#include "net/timeout.hpp"

namespace whitewater::net {

HttpClient::HttpClient(Executor executor, Endpoint endpoint, std::string host, HttpClientOptions options)
    : endpoint_(std::move(endpoint)),
      options_(options),
      connection_(executor, {.host = std::move(host), .header_bytes_max = options.header_bytes_max}) {}

Awaitable<base::Result<HttpReply>> HttpClient::call(HttpCall request) {
  if (!is_connected() || !is_safe_to_repeat(request)) co_return co_await attempt(std::move(request));
  const auto reply = co_await attempt(request);
  const bool was_closed_before =
      reply.has_error() && reply.error() == base::Errc::connection_lost && !connection_.has_received();
  if (!was_closed_before) co_return reply;
  co_return co_await attempt(std::move(request));
}

Awaitable<base::Result<HttpReply>> HttpClient::attempt(HttpCall request) {
  auto reply = co_await with_timeout(exchange(std::move(request)), options_.connect_timeout + options_.request_timeout);
  if (reply.has_error()) close();
  co_return reply;
}

Awaitable<base::Result<HttpReply>> HttpClient::exchange(HttpCall request) {
  if (!is_connected()) {
    const auto connected =
        co_await with_timeout(connection_.connect(endpoint_, options_.tls), options_.connect_timeout);
    if (!connected) co_return connected.error();
  }
  const auto asked = co_await connection_.ask(std::move(request), options_.body_bytes_max);
  if (!asked) co_return asked.error();
  const auto read = co_await connection_.read_body();
  if (!read) co_return read.error();
  co_return connection_.take_reply();
}

}  // namespace whitewater::net
