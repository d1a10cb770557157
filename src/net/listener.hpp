// Listener: accepts at every address, tells the protocol by the first bytes, and hands the connection to its handler if
// the address's PortPolicy admits it. Clients can use up only their share of the connections: members always get
// through. Owned by the server; runs on the reactor thread. Does not parse any protocol.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/line_limiter.hpp"
#include "base/log_line.hpp"
#include "net/client_share.hpp"
#include "net/port_policy.hpp"
#include "net/silent_connections.hpp"
#include "net/sniff.hpp"
#include "net/stream_handler.hpp"
#include "net/task_group.hpp"

namespace whitewater::net {

struct ListenerOptions {
  std::size_t client_connections_max = 8192;
  ClientShare* clients = nullptr;  // a connection that does not fit is treated like one beyond the limit
  // Probes, told by method and target as sent, are served beyond the clients' limit, a few at once: a process with many
  // clients must not be taken for dead.
  std::function<bool(std::string_view method, std::string_view target)> is_probe;
  std::size_t probe_connections_max = 16;
  // What TLS needs, for each connection anew. Empty: a client that speaks TLS is told that this port does not.
  std::function<SharedContext()> tls;
  std::function<SharedContext()> member_tls;  // the same for members
  std::function<Page(std::string_view method, std::string_view target)> page_of;
  // Connections whose protocol is not known yet. Above the limit the oldest silent one is closed, so that silent
  // connections never keep a member out.
  std::size_t unsniffed_connections_max = 512;
  int backlog = 1024;
  base::Duration sniff_timeout = base::seconds(5);  // a half-open connection ends after it
  base::Duration tls_timeout = base::seconds(10);   // for the handshake and the first bytes after it
  base::Duration refusal_write_timeout = base::seconds(1);
  base::Duration accept_pause = base::milliseconds(100);  // after EMFILE, ENOBUFS and the like
};

struct ListenerCounters {
  std::uint64_t accepted = 0;
  std::uint64_t accept_errors = 0;
  std::uint64_t refused_full = 0;     // over a connection limit
  std::uint64_t evicted_silent = 0;   // closed before they had spoken, to make room
  std::uint64_t refused_unknown = 0;  // garbage, TLS on a plain port or the reverse, a protocol without a handler
  std::uint64_t failed_tls = 0;       // handshakes
  std::uint64_t sniff_timeouts = 0;
  std::size_t client_connections = 0;  // now
  std::size_t peer_connections = 0;    // now
  std::size_t probe_connections = 0;   // now, beyond the clients' limit
};

struct ListenAddress {
  Endpoint endpoint;
  PortPolicy policy{};
  // Nobody asked for this address by name. If it cannot be bound it is among refused(), and the other addresses serve
  // alone.
  bool is_optional = false;
  std::string socket_file{};  // instead of the endpoint
};
// As an option would name it.
[[nodiscard]] std::string describe(const ListenAddress& address);

struct RefusedAddress {
  Endpoint endpoint;
  std::string reason;
  bool is_missing_here = false;  // this machine has no such address
};

// Handlers outlive the listener; a null one refuses its protocol.
struct ListenerHandlers {
  StreamHandler* peer = nullptr;
  StreamHandler* http1 = nullptr;
  StreamHandler* http2 = nullptr;
};

// Checks "host:port" and makes it an endpoint; an empty host means every address of both families, as does "[::]".
// FatalError(ExitCode::network) when it is not usable.
[[nodiscard]] Endpoint parse_listen_address(std::string_view address);

class Listener {
 public:
  // Binds every address; "[::]" becomes 0.0.0.0 where there is no IPv6. FatalError(ExitCode::network) with the cause
  // and the next step when one cannot be bound that is not optional.
  Listener(Executor executor, const std::vector<ListenAddress>& addresses, ListenerHandlers handlers,
           base::LogSink& sink, ListenerOptions options = {});

  // Accepts and serves until cancelled, or until stop_accepting() and the last connection ended.
  Awaitable<void> run();
  // Closes the listening sockets. Connections go on, also those that the kernel had established and that were not
  // accepted yet.
  void stop_accepting();
  // After stop_accepting(): whether a connection is accepted whose protocol is not known yet. An accept that is still
  // under way counts too, because the kernel may have completed it.
  [[nodiscard]] bool has_silent() const { return accept_loops_ > 0 || !silent_.empty(); }
  // After stop_accepting(): closes those connections, so that no handler gets a new one.
  void end_silent();
  // Applies to clients that connect from now on.
  void set_client_connections_max(std::size_t count) { options_.client_connections_max = count; }

  // As bound: with the port that the kernel chose for port 0.
  [[nodiscard]] std::vector<Endpoint> endpoints() const;
  [[nodiscard]] std::vector<ListenAddress> addresses() const;
  // Optional addresses that could not be bound.
  [[nodiscard]] const std::vector<RefusedAddress>& refused() const { return refused_; }
  [[nodiscard]] const ListenerCounters& counters() const { return counters_; }

 private:
  struct Door {
    TcpAcceptor acceptor;
    ListenAddress address;
  };
  void take_backlog(Door& door);
  Awaitable<void> accept_loop(Door* door);
  struct Head {
    Protocol protocol = Protocol::need_more;
    std::string bytes;
  };
  static Awaitable<base::Result<Head>> read_head(Stream* stream);
  Awaitable<base::Result<Head>> open_tls(Stream* stream, Head head, PortPolicy policy);
  [[nodiscard]] bool prefers_http1(const PortPolicy& policy) const;
  void note_failed_tls(bool is_of_member, const std::string& cause, const std::string& from);
  Awaitable<void> serve(TcpSocket socket, const ListenAddress* address);
  Awaitable<void> serve_once(Stream stream, Head head, Admission admission, PortPolicy policy, bool is_full);
  Awaitable<void> serve_client(Stream stream, Head head);
  Awaitable<void> refuse(Stream stream, std::string text);
  [[nodiscard]] Arrival arrival_of(const Stream& stream, const Head& head) const;

  Executor executor_;
  ListenerHandlers handlers_;
  base::LogSink& sink_;
  ListenerOptions options_;
  std::vector<Door> doors_;
  std::vector<RefusedAddress> refused_;
  std::size_t accept_loops_ = 0;
  TaskGroup connections_;
  ListenerCounters counters_;
  SilentConnections silent_;
  base::LineLimiter tls_lines_;
  bool is_stopping_ = false;
};

}  // namespace whitewater::net
