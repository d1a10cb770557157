// Peering: this member among the others: how it finds them, who may speak as one, its links, and its replica once it
// belongs to a cluster. It opens no listener and knows no client. joining.hpp starts it, and the files that take a Peering
// are functions of it, one subject each. The replica's thread.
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

// What it asks of the other parts, and tells them.
struct PeeringHooks {
  cluster::OwnRemoval& removal;
  std::function<status::MemberRow()> own_row;
  std::function<void()> on_member;  // there is a replica from now on
  std::function<void(kv::Revision)> on_revision;
  std::function<void()> on_store_gone;  // just before another one takes its place
  std::function<void(const std::string& how)> on_removed;
};

struct Peering {
  // `context`, which has its metrics, and `disk` outlive it. Throws FatalError(usage) for options that cannot be used.
  Peering(Context& context, Disk& disk, PeeringHooks hooks);
  ~Peering();
  Peering(const Peering&) = delete;
  Peering& operator=(const Peering&) = delete;

  [[nodiscard]] base::NodeId node() const { return disk.identity->node(); }

  Context& context;
  Disk& disk;
  PeeringHooks hooks;
  std::string advertise;  // host:port at which others reach this member
  rpc::Dispatcher dispatcher;
  PeerCalls peer_calls;
  std::unique_ptr<MemberGate> gate;
  rpc::Client rpc{peer_calls, dispatcher};
  std::unique_ptr<PeerSearch> search;
  std::unique_ptr<cluster::BootstrapLoop> bootstrap;
  std::unique_ptr<runtime::Peers> peers;
  std::unique_ptr<cluster::Introduction> introduction;  // while it lasts
  core::Lineage lineage_at_start;                       // what this member tells the others until it has a replica
  runtime::SnapshotCounters snapshot_counters;
  std::unique_ptr<RunningMember> member;  // once this process belongs to a cluster
  std::unique_ptr<runtime::StoreExchange> exchange;
  std::unique_ptr<runtime::SnapshotInstaller> snapshot_installer;
  std::unique_ptr<Repairs> repairs;
  std::unique_ptr<net::PeerAcceptor> acceptor;
};

// What the disk alone tells. A member says this in HELLO until its replica has started.
[[nodiscard]] founding::ClusterView cluster_view_of_disk(bool holds_entries, kv::Revision revision);

}  // namespace whitewater::server
