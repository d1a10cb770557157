// Reception routes each accepted connection to the handler for its protocol. It detects the protocol from the first
// bytes, performs any TLS handshake, and applies the port's PortPolicy.
//
// The connection limit for clients does not apply to members, so clients cannot lock members out. The Listener and each
// network thread have their own Reception.
#pragma once

#include <cstddef>
#include <functional>
#include <limits>
#include <optional>
#include <string>
#include <string_view>

#include "base/line_limiter.hpp"
#include "base/log_line.hpp"
#include "base/shared_count.hpp"
#include "base/unique_fd.hpp"
#include "net/client_patience.hpp"
#include "net/client_share.hpp"
#include "net/port_policy.hpp"
#include "net/silent_connections.hpp"
#include "net/sniff.hpp"
#include "net/stream_handler.hpp"

namespace whitewater::net {

// A client connection that is being transferred to a network thread. The transfer happens before the TLS handshake.
struct MovedConnection {
  base::UniqueFd socket;
  std::string head;  // The bytes that were already read from the socket.
  PortPolicy policy;
};

struct ListenerOptions {
  std::size_t client_connections_max = 8192;
  // The memory budget of the clients. A connection that does not fit into it is treated like one beyond the connection
  // limit.
  ClientShare* clients = nullptr;
  // Returns true if a request, given by its method and unmodified target, is a health probe or a monitoring request. A
  // few such connections at a time are served beyond the client limit, so that a process with many clients is not
  // considered dead.
  std::function<bool(std::string_view method, std::string_view target)> is_probe;
  std::size_t probe_connections_max = 16;
  // Returns true if a request is one that an operator needs to relieve an overloaded member, such as Compact or
  // Defragment. Such requests are served even when `client_connections_max` is reached, on up to
  // `probe_connections_max` extra connections of their own.
  std::function<bool(std::string_view method, std::string_view target)> is_cure;
  // The extra connection slots for an operator's recovery calls over HTTP/2. The reserve must outlive the connections.
  OperatorReserve* reserve = nullptr;
  // Returns the current TLS context for clients, and is called for each new connection. If the function is empty, a
  // client that starts TLS gets a response that says this port has no TLS.
  std::function<SharedContext()> tls;
  // Returns the current TLS context for members, and is called for each new connection. Leave this callback unset if
  // members do not use TLS.
  std::function<SharedContext()> member_tls;
  std::function<Page(std::string_view method, std::string_view target)> page_of;
  // The maximum number of connections whose protocol is not known yet. Above this limit the oldest of them is closed,
  // so that connections that send nothing can never lock a member out.
  std::size_t unsniffed_connections_max = 512;
  int backlog = 1024;
  // The kernel assigns the lowest free file descriptor, so a socket with this number or a higher one means that the process is
  // nearly out of files. The listener then pauses for `accept_pause` after each accept, and new connections wait in the backlog.
  int last_descriptor = std::numeric_limits<int>::max();
  // The timeout for a new connection's first bytes. It closes half-open connections.
  base::Duration sniff_timeout = greeting_patience;
  // The timeout for the TLS handshake and the first bytes after it.
  base::Duration tls_timeout = greeting_patience;
  base::Duration refusal_write_timeout = base::seconds(1);
  // How long the listener stops accepting after an error such as EMFILE or ENOBUFS.
  base::Duration accept_pause = base::milliseconds(100);
};

// The connection counters of the listener. The Reception objects of all threads update the same counters.
struct ListenerCounters {
  base::SharedCount accepted;
  base::SharedCount accept_errors;
  // The number of connections that were refused because a connection limit was reached.
  base::SharedCount refused_full;
  // The number of connections that were closed to make room before their protocol was known.
  base::SharedCount evicted_silent;
  // The number of connections that were refused for sending garbage, TLS to a plain-text port, plain text to a TLS
  // port, or a protocol without a handler.
  base::SharedCount refused_unknown;
  // The number of failed TLS handshakes.
  base::SharedCount failed_tls;
  base::SharedCount sniff_timeouts;
  // The current number of connections whose protocol is not known yet.
  base::SharedCount silent_connections;
  // The current number of client connections.
  base::SharedCount client_connections;
  base::SharedCount client_connections_max;
  // The current number of peer connections.
  base::SharedCount peer_connections;
  // The current number of extra connections that were admitted for health probes although the client connection limit
  // was reached.
  base::SharedCount probe_connections;
  // The current number of extra connections that were admitted although the client connection limit was reached,
  // because they carry an operator's request such as Compact or Defragment.
  base::SharedCount cure_connections;
};

// The handler for each protocol. The handlers must outlive the listener. If a handler is null, connections with its
// protocol are refused.
struct ListenerHandlers {
  StreamHandler* peer = nullptr;
  StreamHandler* http1 = nullptr;
  StreamHandler* http2 = nullptr;
};

class Reception {
 public:
  // `counters` and `sink` must outlive this object.
  Reception(ListenerHandlers handlers, ListenerOptions options, ListenerCounters& counters, base::LogSink& sink);

  // Both functions serve a connection until it closes. serve() takes a newly accepted socket, and take_over() takes a
  // connection that another thread has transferred.
  Awaitable<void> serve(TcpSocket socket, PortPolicy policy);
  Awaitable<void> take_over(MovedConnection moved);
  // Makes this object pass every later client connection to `move` instead of serving it. `move` must call take_over()
  // on another Reception with the connection.
  void move_clients_by(std::function<void(MovedConnection)> move) { move_client_ = std::move(move); }
  // Closes the connections whose protocol is not known yet.
  void end_silent() { silent_.end_all(); }

 private:
  struct Head {
    Protocol protocol = Protocol::need_more;
    std::string bytes;
  };
  static Awaitable<base::Result<Head>> read_head(Stream* stream);
  static Awaitable<base::Result<Head>> read_client_hello(Stream* stream, Head head);
  [[nodiscard]] bool is_of_client(const Head& head) const;
  // Detects the connection's protocol, performs the TLS handshake if there is one, and returns the first bytes. Returns
  // nullopt if the connection failed, timed out, or was transferred to another thread.
  Awaitable<std::optional<Head>> open(Stream* stream, std::optional<Head> known, PortPolicy policy);
  Awaitable<base::Result<Head>> open_tls(Stream* stream, Head head, PortPolicy policy);
  [[nodiscard]] bool prefers_http1(const PortPolicy& policy) const;
  void note_failed_tls(bool is_of_member, const std::string& cause, const std::string& from);
  Awaitable<void> receive(Stream stream, std::optional<Head> known, PortPolicy policy);
  [[nodiscard]] base::SharedCount* room_beyond_limit(const Head& head, const PortPolicy& policy) const;
  Awaitable<void> serve_restricted(Stream stream, Head head, Admission admission, PortPolicy policy, bool is_full);
  Awaitable<void> serve_client(Stream stream, Head head);
  Awaitable<void> refuse(Stream stream, std::string text);
  [[nodiscard]] Arrival arrival_of(const Stream& stream, const Head& head) const;

  ListenerHandlers handlers_;
  ListenerOptions options_;
  std::function<void(MovedConnection)> move_client_;
  ListenerCounters& counters_;
  base::LogSink& sink_;
  SilentConnections silent_;
  base::LineLimiter tls_lines_;
};

}  // namespace whitewater::net
