#include "net/reception.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/write.hpp>
#include <utility>

#include "base/assert.hpp"
#include "net/refusals.hpp"
#include "net/socket_util.hpp"
#include "net/timeout.hpp"

namespace whitewater::net {
namespace {

// A failed TLS handshake is logged at most once in this interval for each combination of cause and remote address.
constexpr base::Duration tls_line_interval = base::seconds(60);

// Returns the estimated memory of an idle connection, excluding the buffers that its handler accounts for.
std::size_t connection_bytes(Protocol protocol, bool is_encrypted) {
  constexpr std::size_t http1_bytes = 6UL << 10;
  constexpr std::size_t http2_bytes = 22UL << 10;
  constexpr std::size_t tls_bytes = 22UL << 10;
  return (protocol == Protocol::http2 ? http2_bytes : http1_bytes) + (is_encrypted ? tls_bytes : 0);
}

bool is_text(std::string_view bytes) {
  return std::ranges::all_of(bytes,
                             [](char c) { return (c >= ' ' && c <= '~') || c == '\r' || c == '\n' || c == '\t'; });
}

std::string plain_answer(std::string_view status, std::string_view text, std::string_view method = {}) {
  std::string out = "HTTP/1.1 ";
  out.append(status).append("\r\nContent-Type: text/plain; charset=utf-8\r\nConnection: close\r\n");
  out.append("Content-Length: ").append(std::to_string(text.size())).append("\r\n\r\n");
  return method == "HEAD" ? out : out.append(text);
}

// Returns the response for a connection whose protocol has no handler. Returns an empty string if the remote end would
// not understand any response.
std::string refusal_text(Protocol protocol, std::string_view head) {
  switch (protocol) {
    case Protocol::tls:
      // Answer in plain HTTP. Go clients recognize exactly that, and report "server gave HTTP response to HTTPS
      // client".
      return "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTPS request to an HTTP server.\n";
    case Protocol::http1:
      return plain_answer("501 Not Implemented", "this port serves no HTTP/1.1\n");
    case Protocol::unknown:
      return is_text(head) ? plain_answer("400 Bad Request", "400 Bad Request") : std::string();
    case Protocol::need_more:
    case Protocol::peer:
    case Protocol::http2:
      return {};
  }
  return {};
}

std::string_view purpose_of(const PortPolicy& policy) {
  if (policy.audience == Audience::monitoring) return "this port serves /metrics and the probes alone\n";
  if (policy.audience == Audience::members) return "this port serves members alone: use a port for clients\n";
  if (policy.api == ClientApi::grpc) return "this port serves gRPC alone: use a port for HTTP\n";
  return "a member's credential is no administrator here: connect as a client\n";
}

struct RequestLine {
  std::string_view method;
  std::string_view target;
};

// Parses the request line from the first bytes of an HTTP/1 request. Returns empty fields if the line has not arrived
// completely.
RequestLine request_line_of(std::string_view head) {
  const auto line = head.substr(0, head.find('\n'));
  const auto method_end = line.find(' ');
  const auto target_end = line.rfind(' ');
  if (line.size() == head.size() || method_end == target_end) return {};
  return {line.substr(0, method_end), line.substr(method_end + 1, target_end - method_end - 1)};
}

}  // namespace

Reception::Reception(ListenerHandlers handlers, ListenerOptions options, ListenerCounters& counters,
                     base::LogSink& sink)
    : handlers_(handlers),
      options_(std::move(options)),
      counters_(counters),
      sink_(sink),
      silent_(options_.unsniffed_connections_max, counters.evicted_silent),
      tls_lines_(1, tls_line_interval) {}

Awaitable<base::Result<Reception::Head>> Reception::read_head(Stream* stream) {
  Head head;
  std::array<char, head_bytes_max> buffer;
  while (head.protocol == Protocol::need_more) {
    WW_ASSERT(head.bytes.size() < sniff_bytes_max);
    const auto [error, size] = co_await stream->async_read_some(asio::buffer(buffer), as_result);
    if (error) co_return error;
    head.bytes.append(buffer.data(), size);
    head.protocol = sniff(head.bytes);
  }
  co_return head;
}

Awaitable<base::Result<Reception::Head>> Reception::read_client_hello(Stream* stream, Head head) {
  std::array<char, head_bytes_max> buffer;
  while (!has_client_hello(head.bytes)) {
    const auto [error, size] = co_await stream->async_read_some(asio::buffer(buffer), as_result);
    if (error) co_return error;
    head.bytes.append(buffer.data(), size);
  }
  co_return head;
}

// Performs the TLS handshake and returns the first decrypted bytes. If this port does not offer the requested kind of
// TLS (for clients or for members), it returns `head`, the ClientHello, unchanged.
Awaitable<base::Result<Reception::Head>> Reception::open_tls(Stream* stream, Head head, PortPolicy policy) {
  // Read the remote address now, because it is no longer available after the client has disconnected.
  const std::string from = remote_address(stream->socket());
  const bool is_member = offers_member_tls(head.bytes);
  const auto& context = is_member ? options_.member_tls : options_.tls;
  if (!context || !takes(policy, is_member ? Handshake::of_member : Handshake::of_client)) co_return head;
  const auto opened = co_await stream->accept_tls(context(), std::move(head.bytes), prefers_http1(policy));
  if (opened) {
    stream->note_origin(is_member, !is_member && policy.api == ClientApi::grpc);
    co_return co_await read_head(stream);
  }
  if (is_cancelled(opened.error())) co_return opened.error();
  const std::string problem = stream->certificate_problem();
  const std::string cause = problem.empty() ? opened.error().message() : "the client's certificate: " + problem;
  note_failed_tls(is_member, is_member ? stream->member_problem(opened.error()) : cause, from);
  // Close gracefully, because the remote end may already have sent more data. An immediate close would then reset the
  // connection, and the remote end would miss the TLS alert.
  co_await close_politely(&stream->socket(), refusal_discard_bytes_max, options_.refusal_write_timeout);
  co_return opened.error();
}

// Returns true if ALPN should choose HTTP/1.1 for a client that offers both protocols. HTTP/2 is the default, because a
// proxy offers both and needs HTTP/2 for gRPC. When clients have used up the connections or the memory, HTTP/1.1 is
// chosen instead: a health probe must still get in, and it can be recognized only by its HTTP/1.1 request line.
bool Reception::prefers_http1(const PortPolicy& policy) const {
  if (policy.api != ClientApi::both) return policy.api == ClientApi::http;
  return policy.audience == Audience::monitoring || counters_.client_connections >= counters_.client_connections_max ||
         (options_.clients != nullptr && !options_.clients->has_spare_room());
}

void Reception::note_failed_tls(bool is_of_member, const std::string& cause, const std::string& from) {
  ++counters_.failed_tls;
  ++count_of(RefusalKind::connection_tls);
  const auto left_out = tls_lines_.take(now(), cause + " " + from);
  if (!left_out) return;
  std::vector<base::LogField> fields{{"cause", cause}, {"from", from}};
  if (*left_out != 0) fields.emplace_back("repeated", *left_out);
  if (is_of_member) return sink_.warn("net", "a peer's TLS handshake failed", std::move(fields));
  sink_.info("net", "a client's TLS handshake failed", std::move(fields));
}

Awaitable<void> Reception::serve(TcpSocket socket, PortPolicy policy) {
  return receive(Stream(std::move(socket)), std::nullopt, policy);
}

Awaitable<void> Reception::take_over(MovedConnection moved) {
  --counters_.silent_connections;
  auto socket = TcpSocket::adopt(co_await asio::this_coro::executor, std::move(moved.socket));
  if (!socket) co_return;
  const Protocol protocol = sniff(moved.head);
  co_await receive(Stream(std::move(*socket)), Head{protocol, std::move(moved.head)}, moved.policy);
}

bool Reception::is_of_client(const Head& head) const {
  if (head.protocol == Protocol::tls) return options_.tls && !offers_member_tls(head.bytes);
  return head.protocol == Protocol::http1 || head.protocol == Protocol::http2;
}

Awaitable<std::optional<Reception::Head>> Reception::open(Stream* stream, std::optional<Head> known,
                                                          PortPolicy policy) {
  const base::Counted counted(counters_.silent_connections);
  const SilentConnections::Entry silent(silent_, stream->socket());
  base::Result<Head> head = known.value_or(Head());
  if (!known) head = co_await with_timeout(read_head(stream), options_.sniff_timeout);
  const bool takes_tls = head && head->protocol == Protocol::tls && (options_.tls || options_.member_tls);
  const base::Instant give_up = now() + options_.tls_timeout;
  if (takes_tls && !has_client_hello(head->bytes)) {
    head = co_await with_timeout(read_client_hello(stream, std::move(*head)), options_.tls_timeout);
  }
  if (head && move_client_ && is_of_client(*head)) {
    // The connection moves to a thread that serves clients. Keep counting it among the connections whose protocol is
    // still being detected, until take_over() runs on that thread and decrements the counter.
    ++counters_.silent_connections;
    move_client_({stream->socket().release(), std::move(head->bytes), policy});
    co_return std::nullopt;
  }
  if (head && takes_tls) head = co_await with_timeout(open_tls(stream, std::move(*head), policy), give_up - now());
  if (head) co_return std::move(*head);
  if (head.error() == base::Errc::timed_out) {
    ++counters_.sniff_timeouts;
    ++count_of(RefusalKind::connection_silent);
  }
  co_return std::nullopt;
}

Awaitable<void> Reception::receive(Stream stream, std::optional<Head> known, PortPolicy policy) {
  std::optional<Head> head = co_await open(&stream, std::move(known), policy);
  if (!head) co_return;
  if (!stream.is_encrypted()) stream.note_origin(false, policy.api == ClientApi::grpc);
  // The remote end sent a TLS ClientHello, but this port offers no TLS to that kind of caller (client or member).
  // serve_client() replies with a plain-text HTTP error. A dialling member takes that reply to mean that this member
  // has no TLS credentials yet.
  if (head->protocol == Protocol::tls) co_return co_await serve_client(std::move(stream), std::move(*head));
  const Arrival arrival = arrival_of(stream, *head);
  const Admission admission = admit(policy, arrival);
  if (admission == Admission::peer && handlers_.peer != nullptr) {
    const base::Counted peers(counters_.peer_connections);
    co_await handlers_.peer->serve(std::move(stream), std::move(head->bytes));
    co_return;
  }
  ClientShare::Part memory(options_.clients, stream.origin(), ClientShare::Use::connection);
  const bool is_full = counters_.client_connections >= counters_.client_connections_max ||
                       !memory.try_hold(connection_bytes(head->protocol, stream.is_encrypted()));
  if (is_full && admission == Admission::client && head->protocol == Protocol::http2 && options_.reserve != nullptr) {
    const std::string& from = stream.origin()->address;
    stream.put_on_reserve(options_.reserve->take(from, arrival.is_loopback || from.empty(), now()));
    if (stream.reserve_place() != nullptr) co_return co_await serve_client(std::move(stream), std::move(*head));
  }
  if (is_full || admission != Admission::client) {
    co_return co_await serve_restricted(std::move(stream), std::move(*head), admission, policy, is_full);
  }
  const base::Counted clients(counters_.client_connections);
  co_await serve_client(std::move(stream), std::move(*head));
}

Arrival Reception::arrival_of(const Stream& stream, const Head& head) const {
  Arrival arrival{head.protocol};
  const Origin& origin = *stream.origin();
  if (origin.is_encrypted) arrival.handshake = origin.is_member ? Handshake::of_member : Handshake::of_client;
  if (head.protocol == Protocol::http1 && options_.page_of) {
    const RequestLine line = request_line_of(head.bytes);
    arrival.page = options_.page_of(line.method, line.target);
  }
  error_code error;
  const auto from = asio::ip::make_address(origin.address, error);
  arrival.is_loopback = !error && from.is_loopback();
  return arrival;
}

// Checks whether a connection may be served beyond the client limit, as a health probe or an operator's recovery
// request. Returns the counter to charge it to, or null if it is neither or if those extra slots are all in use.
base::SharedCount* Reception::room_beyond_limit(const Head& head, const PortPolicy& policy) const {
  const RequestLine line = request_line_of(head.bytes);
  const auto is = [&](const auto& kind) {
    return head.protocol == Protocol::http1 && kind && kind(line.method, line.target);
  };
  base::SharedCount* count = policy.audience == Audience::monitoring || is(options_.is_probe)
                                 ? &counters_.probe_connections
                             : is(options_.is_cure) ? &counters_.cure_connections
                                                    : nullptr;
  return count != nullptr && *count < options_.probe_connections_max ? count : nullptr;
}

// Handles a connection that cannot be served as an ordinary client, because the client limit is reached or the port's
// policy restricts it. A connection that is allowed certain requests, such as a health probe, is served only those. Any
// other is refused, with the reason in an HTTP error if it speaks HTTP/1.
Awaitable<void> Reception::serve_restricted(Stream stream, Head head, Admission admission, PortPolicy policy,
                                            bool is_full) {
  const RequestLine line = request_line_of(head.bytes);
  const bool is_http1 = head.protocol == Protocol::http1;
  base::SharedCount* const room = is_full ? room_beyond_limit(head, policy) : &counters_.client_connections;
  std::string answer;
  if (admission == Admission::wrong_port ||
      (admission == Admission::needs_tls && policy.audience == Audience::members)) {
    ++counters_.refused_unknown;
    ++count_of(RefusalKind::connection_not_admitted);
    answer = plain_answer("404 Not Found", purpose_of(policy), line.method);
  } else if (admission == Admission::needs_tls) {
    ++counters_.refused_unknown;
    ++count_of(RefusalKind::connection_not_admitted);
    answer = plain_answer("403 Forbidden", "clients need TLS here: use https://\n", line.method);
  } else if (room == nullptr) {
    ++counters_.refused_full;
    ++count_of(RefusalKind::connection_limit);
    answer = plain_answer("503 Service Unavailable", "too many connections\n", line.method);
  } else {
    const base::Counted served(*room);
    if (admission == Admission::each_request && !is_full) {
      stream.judge_requests_by([this, policy](std::string_view method, std::string_view target) {
        const Arrival next{Protocol::http1, Handshake::of_member, options_.page_of(method, target)};
        return admit(policy, next) == Admission::wrong_port ? purpose_of(policy) : std::string_view();
      });
    } else {
      stream.allow_one_request();
    }
    co_return co_await serve_client(std::move(stream), std::move(head));
  }
  if (is_http1) co_await refuse(std::move(stream), std::move(answer));
}

Awaitable<void> Reception::serve_client(Stream stream, Head head) {
  StreamHandler* handler = nullptr;
  if (head.protocol == Protocol::http1) handler = handlers_.http1;
  if (head.protocol == Protocol::http2) handler = handlers_.http2;
  if (handler != nullptr) {
    co_await handler->serve(std::move(stream), std::move(head.bytes));
    co_return;
  }
  ++counters_.refused_unknown;
  ++count_of(RefusalKind::connection_not_admitted);
  co_await refuse(std::move(stream), refusal_text(head.protocol, head.bytes));
}

Awaitable<void> Reception::refuse(Stream stream, std::string text) {
  if (text.empty()) co_return;
  const auto [error, size] =
      co_await asio::async_write(stream, asio::buffer(text), within(options_.refusal_write_timeout));
  if (error || size != text.size()) co_return;
  co_await close_politely(&stream, refusal_discard_bytes_max, options_.refusal_write_timeout);
}

}  // namespace whitewater::net
