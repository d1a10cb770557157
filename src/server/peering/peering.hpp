// Peering holds everything that connects this member to the others: discovery, peer authentication and the peer links.
// Once the member belongs to a cluster, Peering also holds the replica. It opens no listener and knows nothing about
// clients.
//
// The logic is in free functions that take a Peering, and joining.hpp declares the one that starts all tasks.
// Everything runs on the replica's thread.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "cluster/bootstrap_loop.hpp"
#include "cluster/introduction.hpp"
#include "net/peer/peer_acceptor.hpp"
#include "server/context.hpp"
#include "server/disk.hpp"
#include "server/peering/member_gate.hpp"
#include "server/peering/peer_calls.hpp"
#include "server/peering/peer_search.hpp"
#include "server/peering/running_member.hpp"
#include "server/repair/repairs.hpp"
#include "status/member_table.hpp"

namespace whitewater::server {

// The callbacks through which Peering queries and notifies the other components of the server.
struct PeeringHooks {
  cluster::OwnRemoval& removal;
  std::function<status::MemberRow()> own_row;
  std::function<void()> on_member;  // Called once, when the replica has been created.
  std::function<void(kv::Revision)> on_revision;
  std::function<void()> on_store_gone;  // Called just before the current store is replaced with another one.
  std::function<void(const std::string& how)> on_removed;
};

struct Peering {
  // `context` and `disk` must outlive this object, and `context.metrics` must already be set. Throws FatalError(usage)
  // if the options are invalid.
  Peering(Context& context, Disk& disk, PeeringHooks hooks);
  ~Peering();
  Peering(const Peering&) = delete;
  Peering& operator=(const Peering&) = delete;

  [[nodiscard]] base::NodeId node() const { return disk.identity->node(); }

  Context& context;
  Disk& disk;
  PeeringHooks hooks;
  std::string advertise;  // The host:port at which the other members reach this member.
  rpc::Dispatcher dispatcher;
  PeerCalls peer_calls;
  std::unique_ptr<MemberGate> gate;
  rpc::Client rpc{peer_calls, dispatcher};
  std::unique_ptr<PeerSearch> search;
  std::unique_ptr<cluster::BootstrapLoop> bootstrap;
  std::unique_ptr<runtime::Peers> peers;
  // The startup exchange in which the other members report what they know about this member. It is null before and
  // after that exchange.
  std::unique_ptr<cluster::Introduction> introduction;
  // The summary of the terms in this member's log, as read at startup. Handshakes carry this copy until the Raft node
  // has been created and can supply the current one.
  core::Lineage lineage_at_start;
  runtime::SnapshotCounters snapshot_counters;
  // The replica, and the components that need it, such as snapshot sending and membership changes. The pointer is null
  // until this process belongs to a cluster.
  std::unique_ptr<RunningMember> member;
  std::unique_ptr<runtime::StoreExchange> exchange;
  std::unique_ptr<runtime::SnapshotInstaller> snapshot_installer;
  std::unique_ptr<Repairs> repairs;
  std::unique_ptr<net::PeerAcceptor> acceptor;
};

// Returns the view of the cluster that can be derived from the disk alone. A member sends this view in its HELLO
// messages until its replica has started.
[[nodiscard]] founding::ClusterView cluster_view_of_disk(bool holds_entries, kv::Revision revision);

}  // namespace whitewater::server
