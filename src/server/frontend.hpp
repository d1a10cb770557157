// Frontend: where connections come in: the addresses and who gets in at each, the clients' TLS, the servers of HTTP/1.1
// and HTTP/2, and the gateways. It reaches the services by their boundary alone, and passes other members on. Reactor
// thread.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "gateway/grpc/gateway.hpp"
#include "gateway/http/gateway.hpp"
#include "net/http/local_door.hpp"
#include "net/http2/http_bridge.hpp"
#include "net/listener.hpp"
#include "net/peer/peer_gate.hpp"
#include "server/context.hpp"
#include "server/watched_tls.hpp"

namespace whitewater::server {

class Frontend {
 public:
  // Binds the addresses. `members` takes the connections of other members; all outlive it. Throws FatalError for an
  // address or a certificate that cannot be used.
  Frontend(Context& context, base::NodeId node, service::Boundary& services, const net::PeerGate& gate,
           net::StreamHandler* members);
  Frontend(const Frontend&) = delete;
  Frontend& operator=(const Frontend&) = delete;

  // Accepts and serves, in the context's tasks.
  void start();
  // Keeps overload() up to date, until cancelled.
  net::Awaitable<void> watch_overload();

  // Answers tell their clients to go elsewhere.
  void set_draining(bool is_draining);
  // While draining: accepts no more, and waits for the requests that are running, but for `staying` of them. `end_waits` ends those that
  // wait for other clients. False: some did not finish within `limit`.
  net::Awaitable<bool> finish_requests(base::Duration limit, std::size_t staying, std::function<void()> end_waits);
  // Until no more connections than `staying` are left.
  net::Awaitable<base::Result<void>> wait_drained(std::size_t staying);

  [[nodiscard]] net::Listener& listener() { return *listener_; }
  [[nodiscard]] net::HttpServer& http() { return http_; }
  // Null unless the options name a certificate.
  [[nodiscard]] const WatchedTls* client_tls() const { return client_tls_.get(); }
  // As status::HealthInput has it.
  [[nodiscard]] const std::string& overload() const { return overload_; }
  // Of the clients, their certificate, and who gets in at each address.
  void add_facts(status::DoctorInput& facts) const;

 private:
  [[nodiscard]] net::ListenerOptions listener_options();
  [[nodiscard]] std::string exhausted_share();

  Context& context_;
  const net::PeerGate& gate_;
  std::unique_ptr<WatchedTls> client_tls_;
  gateway::HttpGateway gateway_;
  net::HttpServer http_;
  net::HttpBridge http_bridge_;
  gateway::GrpcGateway grpc_;
  net::Http2Server http2_;
  std::unique_ptr<net::Listener> listener_;
  status::DoctorInput::EtcdPort etcd_port_;
  std::unique_ptr<net::LocalDoor> local_door_;
  std::string overload_;
};

}  // namespace whitewater::server
