// Frontend: where connections come in: the addresses and who gets in at each, the clients' TLS, and the threads that serve
// the clients. It reaches the services by their boundary alone, and passes other members on. The replica's thread.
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
  // Binds the addresses. `members` takes the connections of other members; all outlive it. Throws FatalError for an
  // address or a certificate that cannot be used.
  Frontend(Context& context, base::NodeId node, service::Services& services, const net::PeerGate& gate,
           net::StreamHandler* members);
  Frontend(const Frontend&) = delete;
  Frontend& operator=(const Frontend&) = delete;

  // Accepts and serves, in the context's tasks.
  void start();
  // Keeps overload() up to date, and takes memory back from connections, until cancelled.
  net::Awaitable<void> watch_overload();

  // Answers tell their clients to go elsewhere.
  void set_draining(bool is_draining);
  // While draining: accepts no more, and waits for the requests that are running, but for `staying` of them. `end_waits` ends those that
  // wait for other clients. False: some did not finish within `limit`.
  net::Awaitable<bool> finish_requests(base::Duration limit, std::size_t staying, std::function<void()> end_waits);
  // Until no more connections than `staying` are left.
  net::Awaitable<base::Result<void>> wait_drained(std::size_t staying);

  [[nodiscard]] net::Listener& listener() { return *listener_; }
  // Of all threads together: of HTTP/1.1, and of both protocols.
  [[nodiscard]] net::HttpServerCounters http_counters() const;
  [[nodiscard]] net::HttpServerCounters traffic() const;
  // Null unless the options name a certificate.
  [[nodiscard]] const WatchedTls* client_tls() const { return client_tls_.get(); }
  // As status::HealthInput has it.
  [[nodiscard]] const std::string& overload() const { return overload_; }
  // Clients on other machines get in without a certificate.
  [[nodiscard]] bool admits_strangers() const;
  // Of the clients, their certificate, and who gets in at each address.
  void add_facts(status::DoctorInput& facts) const;

 private:
  [[nodiscard]] net::ListenerOptions listener_options();
  void make_threads(service::Services& services);
  net::Awaitable<void> keep_channels_away();
  void divert_clients();
  void move_client(net::MovedConnection connection);
  // Has each thread do this with its servers.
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
  std::atomic<bool> accepts_plain_peers_ = false;  // the gate's word, for the network threads
  ClientServers servers_;                          // with network threads: for members and the local door alone
  std::unique_ptr<net::Listener> listener_;
  status::DoctorInput::EtcdPort etcd_port_;
  std::unique_ptr<net::LocalDoor> local_door_;
  std::vector<std::unique_ptr<NetworkThread>> threads_;
  std::string overload_;
  bool is_draining_ = false;
  bool closes_after_answers_ = false;  // the member is sick, and asks its HTTP/1.1 clients to reconnect
};

}  // namespace whitewater::server
