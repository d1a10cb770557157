// PeerCalls: what other processes ask of this member, and its own questions to them, apart from Raft's messages, which
// go through runtime::Peers.
#pragma once

#include <map>

#include "cluster/bootstrap_loop.hpp"
#include "net/peer/peer_acceptor.hpp"
#include "rpc/client.hpp"

namespace whitewater::server {

struct Peering;

class PeerCalls final : public net::PeerHandler, public cluster::BootstrapTransport, public rpc::Directory {
 public:
  // Enters the handlers of the membership into the dispatcher.
  explicit PeerCalls(Peering& peering);

  // PeerHandler
  net::LocalIdentity identity() const override;
  void on_hello(const net::PeerInfo& peer) override;
  void on_refused_hello(const net::PeerInfo& dialler) override;
  void on_message(core::Message message) override;
  void on_batch_end() override;
  void on_sender_gone(base::NodeId member) override { look_for_evidence(member); }
  net::Awaitable<std::string> on_call(net::PeerInfo from, net::FrameType type, std::string payload) override;
  void on_own_original(const net::PeerInfo& original) override;
  core::Testimony testimony_for(base::NodeId peer) override;
  // BootstrapTransport
  net::Awaitable<base::Result<std::string>> exchange(base::HostPort address, std::string payload) override;
  // Directory
  net::PeerGate* gate() const override;
  std::uint16_t protocol_of(base::NodeId member) const override;
  net::Awaitable<base::Result<std::vector<net::Endpoint>>> resolve(core::Member member) override;
  void on_dialed(const net::PeerInfo& peer) override;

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
