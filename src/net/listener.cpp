#include "net/listener.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/write.hpp>
#include <optional>
#include <utility>

#include "base/assert.hpp"
#include "base/number.hpp"
#include "net/socket_file.hpp"
#include "net/socket_util.hpp"
#include "net/timeout.hpp"

namespace whitewater::net {
namespace {

constexpr base::Duration tls_line_interval = base::seconds(60);  // of one cause at one address

// What an idle connection takes beside the buffers that its handler counts.
std::size_t connection_bytes(Protocol protocol, bool is_encrypted) {
  constexpr std::size_t http1_bytes = 6UL << 10;
  constexpr std::size_t http2_bytes = 36UL << 10;
  constexpr std::size_t tls_bytes = 24UL << 10;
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

// The answer to a connection that nobody serves. Empty for protocols in which no answer would be understood.
std::string refusal_text(Protocol protocol, std::string_view head) {
  switch (protocol) {
    case Protocol::tls:
      // Go's clients look for exactly an HTTP answer here and report "server gave HTTP response to HTTPS client".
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

bool is_resource_shortage(error_code error) {
  namespace errc = boost::system::errc;
  return error == errc::too_many_files_open || error == errc::too_many_files_open_in_system ||
         error == errc::no_buffer_space || error == errc::not_enough_memory;
}

[[noreturn]] void fail_bind(const Endpoint& endpoint, error_code error) {
  namespace errc = boost::system::errc;
  std::string next = "check the address";
  if (error == errc::address_in_use) next = "another process listens there: stop it, or choose another address or port";
  if (error == errc::address_not_available) next = "no network interface of this machine has that address";
  if (error == errc::permission_denied) next = "ports below 1024 need the capability NET_BIND_SERVICE";
  throw base::FatalError(base::ExitCode::network,
                         "cannot listen on " + describe(endpoint) + ": " + error.message() + "; " + next);
}

TcpAcceptor try_bind(Executor executor, const Endpoint& endpoint, int backlog, error_code& error) {
  TcpAcceptor acceptor(executor);
  acceptor.open(endpoint.protocol(), error);
  if (!error) acceptor.set_option(TcpAcceptor::reuse_address(true), error);
  // "[::]" takes IPv4 too, whatever the machine's default is.
  if (!error && endpoint.address() == asio::ip::address_v6::any()) {
    acceptor.set_option(asio::ip::v6_only(false), error);
  }
  if (!error) acceptor.bind(endpoint, error);
  if (!error) acceptor.listen(backlog, error);
  return acceptor;
}

bool is_missing_here(error_code error) {
  namespace errc = boost::system::errc;
  return error == errc::address_not_available || error == errc::address_family_not_supported;
}

TcpAcceptor bind(Executor executor, const Endpoint& endpoint, int backlog, base::LogSink& sink) {
  error_code error;
  auto acceptor = try_bind(executor, endpoint, backlog, error);
  if (is_missing_here(error) && endpoint.address() == asio::ip::address_v6::any()) {
    sink.info("net", "this machine has no IPv6: listening on IPv4 alone", {{"port", endpoint.port()}});
    acceptor = try_bind(executor, {asio::ip::address_v4::any(), endpoint.port()}, backlog, error);
  }
  if (error) fail_bind(endpoint, error);
  return acceptor;
}

struct RequestLine {
  std::string_view method;
  std::string_view target;
};

// The request line among an HTTP/1 request's first bytes; empty when it has not arrived whole.
RequestLine request_line_of(std::string_view head) {
  const auto line = head.substr(0, head.find('\n'));
  const auto method_end = line.find(' ');
  const auto target_end = line.rfind(' ');
  if (line.size() == head.size() || method_end == target_end) return {};
  return {line.substr(0, method_end), line.substr(method_end + 1, target_end - method_end - 1)};
}

class Counted {
 public:
  explicit Counted(std::size_t& count) : count_(count) { ++count_; }
  ~Counted() { --count_; }
  Counted(const Counted&) = delete;
  Counted& operator=(const Counted&) = delete;

 private:
  std::size_t& count_;
};

}  // namespace

Endpoint parse_listen_address(std::string_view address) {
  const auto fail = [&](std::string_view why) {
    throw base::FatalError(base::ExitCode::network, "the listen address \"" + std::string(address) + "\" " +
                                                        std::string(why) +
                                                        "; give it as 10.0.0.1:8090, [::1]:8090 or :8090");
  };
  const auto colon = address.rfind(':');
  if (colon == std::string_view::npos) fail("has no port");
  auto host = address.substr(0, colon);
  const auto number = base::parse_number<std::uint16_t>(address.substr(colon + 1));
  if (!number) fail("has no valid port");
  const std::uint16_t port = *number;
  if (host.size() >= 2 && host.front() == '[' && host.back() == ']') host = host.substr(1, host.size() - 2);
  if (host.empty()) return {asio::ip::address_v6::any(), port};
  if (host == "localhost") return {asio::ip::address_v4::loopback(), port};
  error_code bad_address;
  const auto parsed = asio::ip::make_address(std::string(host), bad_address);
  if (bad_address) fail("has no valid IP address");
  return {parsed, port};
}

std::string describe(const ListenAddress& address) {
  const Transport transport = address.policy.transport;
  if (transport == Transport::either) return describe(address.endpoint);
  const std::string separator = transport == Transport::tls ? "s://" : "://";
  if (!address.socket_file.empty()) return "unix" + separator + address.socket_file;
  return "http" + separator + describe(address.endpoint);
}

Listener::Listener(Executor executor, const std::vector<ListenAddress>& addresses, ListenerHandlers handlers,
                   base::LogSink& sink, ListenerOptions options)
    : executor_(executor),
      handlers_(handlers),
      sink_(sink),
      options_(std::move(options)),
      connections_(executor),
      silent_(options_.unsniffed_connections_max, counters_.evicted_silent),
      tls_lines_(1, tls_line_interval) {
  WW_ASSERT(!addresses.empty());
  doors_.reserve(addresses.size());
  for (const ListenAddress& address : addresses) {
    const Endpoint& endpoint = address.endpoint;
    if (!address.socket_file.empty()) {
      doors_.push_back({bind_socket_file(executor_, address.socket_file, options_.backlog), address});
      continue;
    }
    if (!address.is_optional) {
      doors_.push_back({bind(executor_, endpoint, options_.backlog, sink_), address});
      continue;
    }
    error_code error;
    auto acceptor = try_bind(executor_, endpoint, options_.backlog, error);
    if (error) {
      refused_.push_back({endpoint, error.message(), is_missing_here(error)});
    } else {
      doors_.push_back({std::move(acceptor), address});
    }
  }
  for (Door& door : doors_) {
    if (door.address.socket_file.empty()) door.address.endpoint = door.acceptor.local_endpoint();
  }
}

std::vector<Endpoint> Listener::endpoints() const {
  std::vector<Endpoint> result;
  for (const Door& door : doors_) {
    if (door.acceptor.is_open() && door.address.socket_file.empty()) result.push_back(door.address.endpoint);
  }
  return result;
}

std::vector<ListenAddress> Listener::addresses() const {
  std::vector<ListenAddress> result;
  result.reserve(doors_.size());
  for (const Door& door : doors_) result.push_back(door.address);
  return result;
}

Awaitable<void> Listener::run() {
  for (auto& door : doors_) connections_.spawn(accept_loop(&door));
  co_await connections_.join();
}

void Listener::stop_accepting() {
  is_stopping_ = true;
  for (auto& door : doors_) {
    if (!door.acceptor.is_open()) continue;
    // A connection that is established between the last accept and the close would be reset, with its request sent.
    if (door.address.socket_file.empty()) {
      ignore_new_connections(door.acceptor);
    } else {
      ::unlink(door.address.socket_file.c_str());
    }
    take_backlog(door);
    error_code ignored;
    door.acceptor.close(ignored);
  }
}

void Listener::end_silent() {
  WW_ASSERT(is_stopping_);
  silent_.end_all();
}

// Accepts the connections that the kernel has already established: closing the socket would reset them.
void Listener::take_backlog(Door& door) {
  error_code error;
  door.acceptor.non_blocking(true, error);
  for (int n = 0; n < options_.backlog && !error; ++n) {
    auto socket = door.acceptor.accept(error);
    if (error) return;
    ++counters_.accepted;
    connections_.spawn(serve(std::move(socket), &door.address));
  }
}

Awaitable<void> Listener::accept_loop(Door* door) {
  const Counted running(accept_loops_);
  while (!is_stopping_) {
    auto [error, socket] = co_await door->acceptor.async_accept(as_result);
    if (!error) {
      ++counters_.accepted;
      connections_.spawn(serve(std::move(socket), &door->address));
      continue;
    }
    if (is_stopping_) co_return;
    ++counters_.accept_errors;
    // A connection that ended before it was accepted needs no action. A shortage does: wait, so that the loop does not
    // spin.
    if (is_resource_shortage(error)) {
      sink_.warn("net", "cannot accept connections: raise the limit of open files",
                 {{"cause", error.message()}, {"errors", counters_.accept_errors}});
      co_await sleep_for(options_.accept_pause);
    } else if (error != boost::system::errc::connection_aborted) {
      co_await sleep_for(options_.accept_pause);
    }
  }
}

Awaitable<base::Result<Listener::Head>> Listener::read_head(Stream* stream) {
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

// Returns the ClientHello itself when this port lacks the kind of TLS that it asks for.
Awaitable<base::Result<Listener::Head>> Listener::open_tls(Stream* stream, Head head, PortPolicy policy) {
  const std::string from = remote_address(stream->socket());  // a client that leaves has none any more
  std::array<char, head_bytes_max> buffer;
  while (!has_client_hello(head.bytes)) {
    const auto [error, size] = co_await stream->async_read_some(asio::buffer(buffer), as_result);
    if (error) co_return error;
    head.bytes.append(buffer.data(), size);
  }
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
  // The other side may have sent more already. Closing now would reset the connection, and it would miss the alert.
  co_await close_politely(&stream->socket(), refusal_discard_bytes_max, options_.refusal_write_timeout);
  co_return opened.error();
}

// A proxy offers both protocols, and needs HTTP/2 for gRPC. But a probe is known by the first line of HTTP/1.1, and has
// to get in when clients have taken every connection.
bool Listener::prefers_http1(const PortPolicy& policy) const {
  if (policy.api != ClientApi::both) return policy.api == ClientApi::http;
  return policy.audience == Audience::monitoring || counters_.client_connections >= options_.client_connections_max ||
         (options_.clients != nullptr && !options_.clients->has_spare_room());
}

void Listener::note_failed_tls(bool is_of_member, const std::string& cause, const std::string& from) {
  ++counters_.failed_tls;
  const auto left_out = tls_lines_.take(now(), cause + " " + from);
  if (!left_out) return;
  std::vector<base::LogField> fields{{"cause", cause}, {"from", from}};
  if (*left_out != 0) fields.emplace_back("repeated", *left_out);
  if (is_of_member) return sink_.warn("net", "a peer's TLS handshake failed", std::move(fields));
  sink_.info("net", "a client's TLS handshake failed", std::move(fields));
}

Awaitable<void> Listener::serve(TcpSocket socket, const ListenAddress* address) {
  const PortPolicy policy = address->policy;
  Stream stream(std::move(socket));
  base::Result<Head> head = base::Errc::timed_out;
  {
    const SilentConnections::Entry silent(silent_, stream.socket());
    head = co_await with_timeout(read_head(&stream), options_.sniff_timeout);
    if (head && head->protocol == Protocol::tls && (options_.tls || options_.member_tls)) {
      head = co_await with_timeout(open_tls(&stream, std::move(*head), policy), options_.tls_timeout);
    }
  }
  if (head.has_error()) {
    if (head.error() == base::Errc::timed_out) ++counters_.sniff_timeouts;
    co_return;
  }
  if (!stream.is_encrypted()) stream.note_origin(false, policy.api == ClientApi::grpc);
  // Also where plain text is refused: by this answer a member learns that this one has no credentials yet.
  if (head->protocol == Protocol::tls) co_return co_await serve_client(std::move(stream), std::move(*head));
  const Admission admission = admit(policy, arrival_of(stream, *head));
  if (admission == Admission::peer && handlers_.peer != nullptr) {
    const Counted peers(counters_.peer_connections);
    co_await handlers_.peer->serve(std::move(stream), std::move(head->bytes));
    co_return;
  }
  ClientShare::Part memory(options_.clients, stream.origin(), ClientShare::Use::connection);
  const bool is_full = counters_.client_connections >= options_.client_connections_max ||
                       !memory.try_hold(connection_bytes(head->protocol, stream.is_encrypted()));
  if (is_full || admission != Admission::client) {
    co_return co_await serve_once(std::move(stream), std::move(*head), admission, policy, is_full);
  }
  const Counted clients(counters_.client_connections);
  co_await serve_client(std::move(stream), std::move(*head));
}

Arrival Listener::arrival_of(const Stream& stream, const Head& head) const {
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

// For a client beyond the limit, or one that the policy does not admit in full: one request, or the reason why not.
Awaitable<void> Listener::serve_once(Stream stream, Head head, Admission admission, PortPolicy policy, bool is_full) {
  const RequestLine line = request_line_of(head.bytes);
  const bool is_http1 = head.protocol == Protocol::http1;
  const bool is_probe = is_http1 && options_.is_probe && options_.is_probe(line.method, line.target);
  const bool has_reserve = (policy.audience == Audience::monitoring || is_probe) &&
                           counters_.probe_connections < options_.probe_connections_max;
  std::string answer;
  if (admission == Admission::wrong_port ||
      (admission == Admission::needs_tls && policy.audience == Audience::members)) {
    ++counters_.refused_unknown;
    answer = plain_answer("404 Not Found", purpose_of(policy), line.method);
  } else if (admission == Admission::needs_tls) {
    ++counters_.refused_unknown;
    answer = plain_answer("403 Forbidden", "clients need TLS here: use https://\n", line.method);
  } else if (is_full && !has_reserve) {
    ++counters_.refused_full;
    answer = plain_answer("503 Service Unavailable", "too many connections\n", line.method);
  } else {
    const Counted served(is_full ? counters_.probe_connections : counters_.client_connections);
    stream.allow_one_request();
    co_return co_await serve_client(std::move(stream), std::move(head));
  }
  if (is_http1) co_await refuse(std::move(stream), std::move(answer));
}

Awaitable<void> Listener::serve_client(Stream stream, Head head) {
  StreamHandler* handler = nullptr;
  if (head.protocol == Protocol::http1) handler = handlers_.http1;
  if (head.protocol == Protocol::http2) handler = handlers_.http2;
  if (handler != nullptr) {
    co_await handler->serve(std::move(stream), std::move(head.bytes));
    co_return;
  }
  ++counters_.refused_unknown;
  co_await refuse(std::move(stream), refusal_text(head.protocol, head.bytes));
}

Awaitable<void> Listener::refuse(Stream stream, std::string text) {
  if (text.empty()) co_return;
  const auto [error, size] =
      co_await asio::async_write(stream, asio::buffer(text), within(options_.refusal_write_timeout));
  if (error || size != text.size()) co_return;
  co_await close_politely(&stream, refusal_discard_bytes_max, options_.refusal_write_timeout);
}

}  // namespace whitewater::net
