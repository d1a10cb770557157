// Reception: tells the protocol of an accepted connection by its first bytes, does TLS's handshake, and hands the connection
// to its handler if the address's PortPolicy admits it. Clients can use up only their share of the connections: members
// always get through. The Listener has one, and so has each network thread. Does not parse any protocol.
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

// A client's connection on its way to another thread, before TLS's handshake.
struct MovedConnection {
  base::UniqueFd socket;
  std::string head;  // what was read of it
  PortPolicy policy;
};

struct ListenerOptions {
  std::size_t client_connections_max = 8192;
  ClientShare* clients = nullptr;  // a connection that does not fit is treated like one beyond the limit
  // Probes, told by method and target as sent, are served beyond the clients' limit, a few at once: a process with many
  // clients must not be taken for dead.
  std::function<bool(std::string_view method, std::string_view target)> is_probe;
  std::size_t probe_connections_max = 16;
  // The same for the calls that cure a full member, with as many connections of their own.
  std::function<bool(std::string_view method, std::string_view target)> is_cure;
  OperatorReserve* reserve = nullptr;  // for those calls over HTTP/2; outlives the connections
  // What TLS needs, for each connection anew. Empty: a client that speaks TLS is told that this port does not.
  std::function<SharedContext()> tls;
  std::function<SharedContext()> member_tls;  // the same for members
  std::function<Page(std::string_view method, std::string_view target)> page_of;
  // Connections whose protocol is not known yet. Above the limit the oldest silent one is closed, so that silent
  // connections never keep a member out.
  std::size_t unsniffed_connections_max = 512;
  int backlog = 1024;
  // The kernel assigns the lowest free file descriptor, so a socket with this number or a higher one means that the process is
  // nearly out of files. The listener then pauses for `accept_pause` after each accept, and new connections wait in the backlog.
  int last_descriptor = std::numeric_limits<int>::max();
  base::Duration sniff_timeout = greeting_patience;  // a half-open connection ends after it
  base::Duration tls_timeout = greeting_patience;    // for the handshake and the first bytes after it
  base::Duration refusal_write_timeout = base::seconds(1);
  base::Duration accept_pause = base::milliseconds(100);  // after EMFILE, ENOBUFS and the like
};

// Of all receptions together.
struct ListenerCounters {
  base::SharedCount accepted;
  base::SharedCount accept_errors;
  base::SharedCount refused_full;     // over a connection limit
  base::SharedCount evicted_silent;   // closed before they had spoken, to make room
  base::SharedCount refused_unknown;  // garbage, TLS on a plain port or the reverse, a protocol without a handler
  base::SharedCount failed_tls;       // handshakes
  base::SharedCount sniff_timeouts;
  base::SharedCount silent_connections;  // now: their protocol is not known yet
  base::SharedCount client_connections;  // now
  base::SharedCount client_connections_max;
  base::SharedCount peer_connections;   // now
  base::SharedCount probe_connections;  // now, beyond the clients' limit
  base::SharedCount cure_connections;   // the same
};

// Handlers outlive the listener; a null one refuses its protocol.
struct ListenerHandlers {
  StreamHandler* peer = nullptr;
  StreamHandler* http1 = nullptr;
  StreamHandler* http2 = nullptr;
};

class Reception {
 public:
  // `counters` and `sink` outlive it.
  Reception(ListenerHandlers handlers, ListenerOptions options, ListenerCounters& counters, base::LogSink& sink);

  // Each serves a connection to its end.
  Awaitable<void> serve(TcpSocket socket, PortPolicy policy);
  Awaitable<void> take_over(MovedConnection moved);
  // From now on `move` takes the connections of clients, and has another Reception take_over() each of them.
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
  // Nothing when the connection has ended or moved.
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
