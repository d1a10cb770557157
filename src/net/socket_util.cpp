#include "net/socket_util.hpp"

#include <linux/filter.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <optional>

#include "net/client_patience.hpp"
#include "net/refusals.hpp"
#include "net/timeout.hpp"

namespace whitewater::net {
namespace {

constexpr int keepalive_idle_s = 10;
constexpr int keepalive_interval_s = 3;
constexpr int client_keepalive_s = 30;  // as at etcd; it keeps the entries of NAT tables alive
// Retransmissions back off up to two minutes by default, and an event would wait that long after an outage.
constexpr int tcp_rto_max_ms_option = 44;  // TCP_RTO_MAX_MS, since Linux 6.15
constexpr int client_retransmission_ms_max = 5000;
constexpr std::size_t discard_buffer_bytes = 4096;

// A failure is ignored: without the option the connection works, only its loss is noticed later.
void set_option(TcpSocket& socket, int level, int name, int value) {
  (void)::setsockopt(socket.native_handle(), level, name, &value, sizeof value);
}

// With a user time-out the kernel ignores the number of probes.
void set_keepalive(TcpSocket& socket, int idle_s, int interval_s, base::Duration user_timeout) {
  set_option(socket, SOL_SOCKET, SO_KEEPALIVE, 1);
  set_option(socket, IPPROTO_TCP, TCP_KEEPIDLE, idle_s);
  set_option(socket, IPPROTO_TCP, TCP_KEEPINTVL, interval_s);
  set_option(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, static_cast<int>(base::whole_ms(user_timeout)));
}

// Nothing for a Unix socket.
std::optional<Endpoint> remote_endpoint_of(const TcpSocket& socket) {
  Endpoint remote;
  auto size = static_cast<socklen_t>(remote.capacity());
  const bool is_known = ::getpeername(socket.native_handle(), remote.data(), &size) == 0;
  return is_known && remote.data()->sa_family != AF_UNIX ? std::optional(remote) : std::nullopt;
}

}  // namespace

asio::ip::address in_own_form(const asio::ip::address& address) {
  if (!address.is_v6() || !address.to_v6().is_v4_mapped()) return address;
  return asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6());
}

void set_no_delay(TcpSocket& socket) { set_option(socket, IPPROTO_TCP, TCP_NODELAY, 1); }

void set_stream_options(TcpSocket& socket, base::Duration user_timeout) {
  set_no_delay(socket);
  set_keepalive(socket, keepalive_idle_s, keepalive_interval_s, user_timeout);
}

void set_client_options(TcpSocket& socket) {
  set_no_delay(socket);
  set_keepalive(socket, client_keepalive_s, client_keepalive_s, client_patience);
  set_option(socket, IPPROTO_TCP, tcp_rto_max_ms_option, client_retransmission_ms_max);
}

// The kernel reports the last ICMP error in place of the time-out, if it has had one.
void count_if_unresponsive(error_code error) {
  if (error == asio::error::timed_out || error == asio::error::host_unreachable ||
      error == asio::error::network_unreachable) {
    ++count_of(RefusalKind::connection_unresponsive);
  }
}

std::string remote_address(const TcpSocket& socket) {
  const auto remote = remote_endpoint_of(socket);
  return remote ? in_own_form(remote->address()).to_string() : std::string();
}

std::uint16_t remote_port(const TcpSocket& socket) { return remote_endpoint_of(socket).value_or(Endpoint()).port(); }

void ignore_new_connections(TcpAcceptor& acceptor) {
  constexpr std::uint32_t flags_offset = 13;  // in the TCP header, where a TCP socket's filter begins to read
  std::array<sock_filter, 4> program = {{
      {BPF_LD | BPF_B | BPF_ABS, 0, 0, flags_offset},
      {BPF_JMP | BPF_JSET | BPF_K, 0, 1, TH_SYN},
      {BPF_RET | BPF_K, 0, 0, 0},           // drop it
      {BPF_RET | BPF_K, 0, 0, UINT32_MAX},  // keep all of it
  }};
  const sock_fprog filter{program.size(), program.data()};
  // Attaching the filter can fail: a sandbox may lack socket filters, and newer kernels refuse them on TCP sockets of
  // unprivileged processes. The error is ignored, and the listener then accepts connections until it is closed.
  (void)::setsockopt(acceptor.native_handle(), SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter);
}

void abort_connection(TcpSocket& socket) { (void)::shutdown(socket.native_handle(), SHUT_RDWR); }

bool has_left(int socket) {
  ::pollfd descriptor{.fd = socket, .events = POLLRDHUP, .revents = 0};
  return ::poll(&descriptor, 1, 0) > 0;
}

void end_sending(TcpSocket& socket) { (void)::shutdown(socket.native_handle(), SHUT_WR); }

Awaitable<void> close_politely(TcpSocket* socket, std::size_t discard_bytes_max, base::Duration timeout) {
  end_sending(*socket);
  const auto end = now() + timeout;
  std::array<char, discard_buffer_bytes> buffer;
  std::size_t discarded_bytes = 0;
  for (auto time = now(); time < end && discarded_bytes < discard_bytes_max; time = now()) {
    const auto [error, size] = co_await socket->async_read_some(asio::buffer(buffer), within(end - time));
    if (error) break;
    discarded_bytes += size;
  }
}

Awaitable<void> close_politely(Stream* stream, std::size_t discard_bytes_max, base::Duration timeout) {
  co_await stream->end_tls(timeout);
  co_await close_politely(&stream->socket(), discard_bytes_max, timeout);
}

}  // namespace whitewater::net
