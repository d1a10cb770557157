// PeerCalls: what other processes ask of this member, and its own questions to them, apart from Raft's messages, which
// go through runtime::Peers.
#pragma once

#include <map>

#include "cluster/bootstrap_loop.hpp"
#include "cluster/member_transport.hpp"
#include "net/peer/peer_acceptor.hpp"

namespace whitewater::server {

struct Peering;

class PeerCalls final : public net::PeerHandler, public cluster::BootstrapTransport, public cluster::MemberTransport {
 public:
  explicit PeerCalls(Peering& peering) : peering_(peering) {}

  // PeerHandler
  net::LocalIdentity identity() const override;
  void on_hello(const net::PeerInfo& peer) override;
  void on_refused_hello(const net::PeerInfo& dialler) override;
  void on_message(core::Message message) override;
  void on_batch_end() override;
  void on_sender_gone(base::NodeId member) override { look_for_evidence(member); }
  net::Awaitable<std::string> on_bootstrap(net::PeerInfo from, std::string payload) override;
  net::Awaitable<std::string> on_repair(net::PeerInfo from, std::string payload) override;
  void on_own_original(const net::PeerInfo& original) override;
  core::Testimony testimony_for(base::NodeId peer) override;
  // BootstrapTransport and MemberTransport
  net::Awaitable<base::Result<std::string>> exchange(base::HostPort address, std::string payload) override;
  net::Awaitable<base::Result<std::string>> exchange_at(std::vector<net::Endpoint> endpoints, base::NodeId receiver,
                                                        std::string payload) override;
  // Tells the member that has just been made of those that have connected before. They do not say hello again, and a
  // member without a configuration has no other way to answer its leader.
  void repeat_early_hellos();
  // Tells the replica if the connections in both directions have ended, and the member takes no new one.
  void look_for_evidence(base::NodeId member);

 private:
  Peering& peering_;
  std::map<base::NodeId, net::PeerInfo> early_hellos_;
};

}  // namespace whitewater::server
