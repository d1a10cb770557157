// Listener: binds the addresses, accepts at each of them, and gives every connection to its Reception. Owned by the server;
// runs on the replica's thread.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "net/reception.hpp"
#include "net/task_group.hpp"

namespace whitewater::net {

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
  [[nodiscard]] bool has_silent() const { return accept_loops_ > 0 || counters_.silent_connections > 0; }
  // After stop_accepting(): closes those connections, so that no handler gets a new one.
  void end_silent();
  // As in Reception.
  void move_clients_by(std::function<void(MovedConnection)> move) { reception_.move_clients_by(std::move(move)); }
  // Applies to clients that connect from now on.
  void set_client_connections_max(std::size_t count) { counters_.client_connections_max = count; }

  // As bound: with the port that the kernel chose for port 0.
  [[nodiscard]] std::vector<Endpoint> endpoints() const;
  [[nodiscard]] std::vector<ListenAddress> addresses() const;
  // Optional addresses that could not be bound.
  [[nodiscard]] const std::vector<RefusedAddress>& refused() const { return refused_; }
  [[nodiscard]] ListenerCounters& counters() { return counters_; }

 private:
  struct Door {
    TcpAcceptor acceptor;
    ListenAddress address;
  };
  void take_backlog(Door& door);
  Awaitable<void> accept_loop(Door* door);

  Executor executor_;
  base::LogSink& sink_;
  ListenerOptions options_;
  std::vector<Door> doors_;
  std::vector<RefusedAddress> refused_;
  base::SharedCount accept_loops_;
  TaskGroup connections_;
  ListenerCounters counters_;
  Reception reception_;
  bool is_stopping_ = false;
};

}  // namespace whitewater::net
