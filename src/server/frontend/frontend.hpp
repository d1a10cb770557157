// Frontend accepts all incoming connections. It owns the listen addresses with their access rules, the TLS context for
// clients, and the threads that serve clients. Client calls reach the services only through service::Boundary, and
// connections from other members are passed on to the peer handler. It runs on the replica's thread.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "net/http/local_door.hpp"
#include "net/listener.hpp"
#include "net/peer/peer_gate.hpp"
#include "server/frontend/network_thread.hpp"
#include "server/watched_tls.hpp"
#include "service/services.hpp"

namespace whitewater::server {

class Frontend {
 public:
  // Binds the listen addresses. `members` handles the connections from other members. All arguments must outlive this
  // object. Throws FatalError if an address or a certificate cannot be used.
  Frontend(Context& context, base::NodeId node, service::Services& services, const net::PeerGate& gate,
           net::StreamHandler* members);
  Frontend(const Frontend&) = delete;
  Frontend& operator=(const Frontend&) = delete;

  // Starts accepting and serving connections, with tasks in the context's task group.
  void start();
  // Periodically updates overload() and reclaims memory from connections. It runs until it is cancelled.
  net::Awaitable<void> watch_overload();

  // Starts or stops draining. While the member drains, its responses tell clients to disconnect and use another member.
  void set_draining(bool is_draining);
  // Stops accepting connections, and waits until at most `staying` requests are still running. Call this while
  // draining. The callback `end_waits` must cancel the requests that wait for other clients, such as lock requests.
  // Returns false if the requests do not finish within `limit`.
  net::Awaitable<bool> finish_requests(base::Duration limit, std::size_t staying, std::function<void()> end_waits);
  // Waits until at most `staying` client connections are left.
  net::Awaitable<base::Result<void>> wait_drained(std::size_t staying);

  [[nodiscard]] net::Listener& listener() { return *listener_; }
  // Both functions return counters summed over all threads. http_counters() covers HTTP/1.1, and traffic() covers both
  // HTTP/1.1 and HTTP/2.
  [[nodiscard]] net::HttpServerCounters http_counters() const;
  [[nodiscard]] net::HttpServerCounters traffic() const;
  // Returns the TLS state for client connections, or null if the options specify no certificate.
  [[nodiscard]] const WatchedTls* client_tls() const { return client_tls_.get(); }
  // Returns the reason why the member is overloaded, or an empty string if it is not. The text goes into
  // status::HealthInput.
  [[nodiscard]] const std::string& overload() const { return overload_; }
  // Returns true if clients on other machines can connect without a certificate.
  [[nodiscard]] bool admits_strangers() const;
  // Adds the facts that `doctor` needs about the clients, the certificate for client connections, and the access rules
  // of each listen address.
  void add_facts(status::DoctorInput& facts) const;

 private:
  [[nodiscard]] net::ListenerOptions listener_options();
  void make_threads(service::Services& services);
  net::Awaitable<void> keep_channels_away();
  void divert_clients();
  void move_client(net::MovedConnection connection);
  // Runs `work` on the replica's thread and on every network thread, each time with that thread's servers.
  void at_all_servers(const std::function<void(ClientServers&)>& work);
  net::Awaitable<base::Result<void>> wait_answered(std::size_t staying);
  [[nodiscard]] std::size_t connections_of_threads() const;
  [[nodiscard]] std::string exhausted_share();
  void make_room();

  Context& context_;
  service::Services& services_;
  const net::PeerGate& gate_;
  net::OperatorReserve reserve_;
  std::unique_ptr<WatchedTls> client_tls_;
  // A copy of gate_.may_dial_plain() that the network threads can read.
  std::atomic<bool> accepts_plain_peers_ = false;
  // The HTTP servers of the replica's thread. If network threads serve the clients, `servers_` handles only requests
  // from other members and from the local Unix socket.
  ClientServers servers_;
  std::unique_ptr<net::Listener> listener_;
  status::DoctorInput::EtcdPort etcd_port_;
  std::unique_ptr<net::LocalDoor> local_door_;
  std::vector<std::unique_ptr<NetworkThread>> threads_;
  std::string overload_;
  bool is_draining_ = false;
  bool closes_after_answers_ = false;  // True while the member is sick and asks its HTTP/1.1 clients to reconnect.
};

}  // namespace whitewater::server
