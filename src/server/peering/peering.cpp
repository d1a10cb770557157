#include "server/peering/peering.hpp"

#include "discovery/own_address.hpp"
#include "options/discovery_setup.hpp"
#include "server/peering/introduce.hpp"
#include "server/peering/own_attributes.hpp"

namespace whitewater::server {
namespace {

// How long a member waits for its StatefulSet's replica count before it bootstraps alone. The wait is bounded because
// the service account may not be allowed to read the count.
constexpr base::Duration wait_for_replicas = base::seconds(5);

founding::BootstrapOptions bootstrap_options(const Peering& peering) {
  const options::Options& options = peering.context.options;
  founding::BootstrapOptions bootstrap;
  bootstrap.name = options.name;
  bootstrap.node_id = peering.node();
  bootstrap.incarnation = peering.disk.identity->incarnation();
  bootstrap.advertise = peering.advertise;
  bootstrap.expect = static_cast<std::uint32_t>(options.bootstrap_expect);
  if (options.bootstrap_first != 0) bootstrap.first = static_cast<std::uint32_t>(options.bootstrap_first);
  bootstrap.single = options.bootstrap_single;
  bootstrap.join_only = options.join_only;
  bootstrap.is_pod = !options.kubernetes_api.empty();
  bootstrap.token = options.bootstrap_token;
  bootstrap.origin = peering.disk.origin;
  bootstrap.awaits_restore = options.await_restore;
  bootstrap.settle = base::milliseconds(options.bootstrap_settle_ms);
  bootstrap.infer_settle = base::milliseconds(options.bootstrap_infer_settle_ms);
  bootstrap.orphan_after = base::milliseconds(3 * options.replace_after_ms);
  if (peering.search->kubernetes() != nullptr && options.bootstrap_single) bootstrap.replicas_wait = wait_for_replicas;
  return bootstrap;
}

// Saves `host` in the member's state files and restarts the member. The next run reads its address from there
// (take_name_and_address).
net::Awaitable<void> start_again_at(Peering* peering, std::string host) {
  peering->context.sink.info("discovery",
                             "DNS names this member by another of its addresses; starting again with that one",
                             {{"guessed", peering->advertise}, {"host", host}});
  runtime::Place place = peering->disk.notes->place().value_or(runtime::Place());
  place.host = std::move(host);
  peering->disk.notes->store(place);
  throw DiskChanged{};
  co_return;
}

// Checks the address that this member has guessed for itself against the results of discovery. If the guess was wrong,
// the member restarts with the right address. A guess can be wrong on a machine with several networks, where the peers
// may not reach the first interface.
void check_guessed_address(Peering& peering, const discovery::PeerSet& peers) {
  if (peering.context.options.guessed_host.empty() || !guesses_own_address(peering.context.options)) return;
  const base::HostPort guessed = base::parse_host_port(peering.advertise).value();
  if (auto host = discovery::corrected_own_host(peers, guessed, discovery::interface_addresses())) {
    peering.context.tasks.spawn(start_again_at(&peering, std::move(*host)));
  }
}

void make_discovery(Peering& peering) {
  options::Options& options = peering.context.options;
  recall_advertised_address(peering.disk, options);
  peering.advertise = advertised_address(options);
  log_search(options, peering.context.sink);
  adopt_peers_file(options, peering.context.sink);
  const bool is_fresh = peering.disk.identity->bootstrap().state == founding::MemberState::fresh;
  peering.search = std::make_unique<PeerSearch>(peering.context.executor, options, is_fresh, peering.context.rng,
                                                peering.context.sink);
  const founding::BootstrapOptions bootstrap = bootstrap_options(peering);
  if (const std::string refusal = founding::refusal_of(bootstrap); !refusal.empty()) {
    throw base::FatalError(base::ExitCode::usage, refusal);
  }
  peering.bootstrap =
      std::make_unique<cluster::BootstrapLoop>(peering.context.executor, bootstrap, peering.disk.identity->bootstrap(),
                                               peering.peer_calls, *peering.disk.identity, peering.context.sink);
  // Tell the bootstrap protocol what this member's disk holds before the first HELLO message is sent. Otherwise that
  // message would report a commit index of 0. The leader takes 0 as a new member's request to join, so it would add
  // even a removed member back to the cluster.
  const Disk& disk = peering.disk;
  founding::ClusterView view = cluster_view_of_disk(holds_entries(disk), disk.store->current_revision());
  view.has_data |= disk.damaged_store.has_value();
  peering.bootstrap->on_cluster_view(std::move(view));
  peering.search->refresher().add_listener([&peering](const discovery::PeerSet& peers) {
    // A peers file that appears after startup may specify the number of initial members and the bootstrap token.
    if (peering.context.options.bootstrap_expect == 0 && peers.expect > 1)
      peering.context.options.bootstrap_expect = peers.expect;
    if (peering.context.options.bootstrap_token.empty()) peering.context.options.bootstrap_token = peers.token;
    check_guessed_address(peering, peers);
    peering.gate->on_peers(peers);
    peering.bootstrap->on_peers(peers);
    if (peering.member) peering.member->membership.on_peers(peers);
  });
}

void make_peers(Peering& peering) {
  peering.exchange = std::make_unique<runtime::StoreExchange>(
      *peering.disk.slots, store_options(peering.context),
      [&peering] { return peering.member ? &peering.member->replica : nullptr; },
      [&peering] { return peering.member && peering.member->snapshots.is_sending(); });
  peering.snapshot_installer =
      std::make_unique<runtime::SnapshotInstaller>(*peering.exchange, peering.context.sink, peering.snapshot_counters);
  net::PeerAcceptorOptions acceptor;
  acceptor.gate = peering.gate.get();
  peering.acceptor = std::make_unique<net::PeerAcceptor>(
      peering.peer_calls, peering.context.watchdog, peering.context.sink, acceptor, peering.snapshot_installer.get());
  peering.peers = std::make_unique<runtime::Peers>(
      peering.context.executor, peering.search->source(), peering.search->refresher(),
      [&peering] { return peering.peer_calls.identity(); }, base::Rng(peering.context.rng.next()), peering.context.sink,
      peering.gate.get());
  if (peering.context.options.manual_membership) recall_peer_addresses(peering.disk, *peering.peers);
  peering.peers->on_testimony_call([&peering](base::NodeId peer) { return testimony_for(peering, peer); });
  peering.peers->on_link_up_call([&peering](const net::PeerInfo& peer) {
    if (peering.member && peer.channel == net::Channel::raft) peering.member->replica.on_link_up(peer.node);
    on_met(peering, peer);
  });
  peering.peers->on_no_handshake_call([&peering](base::NodeId peer) { peering.peer_calls.look_for_evidence(peer); });
  peering.peers->on_round_trip_call([&peering](base::NodeId peer, base::Duration duration) {
    peering.context.metrics->peer_round_trip(base::to_hex(peer)).record_ns(duration.count());
  });
  peering.peers->on_superseded_call([&peering](const net::Refusal& refusal) { end_superseded(peering.disk, refusal); });
}

}  // namespace

Peering::Peering(Context& of_run, Disk& opened, PeeringHooks others)
    : context(of_run), disk(opened), hooks(std::move(others)), peer_calls(*this) {
  gate = std::make_unique<MemberGate>(*this);
  make_discovery(*this);
  make_peers(*this);
  const Questions::Network network{rpc, dispatcher, peer_calls, [this] { return bootstrap->known_members(); }};
  repairs = std::make_unique<Repairs>(context, disk, *exchange, network);
}

Peering::~Peering() = default;

founding::ClusterView cluster_view_of_disk(bool holds_entries, kv::Revision revision) {
  founding::ClusterView view;
  view.holds_entries = holds_entries;
  // Report a commit index of 1 if the disk holds any entry. The real index is not known at startup, and peers treat 0
  // as a new member's request to join. 1 is always safe, because the first entry is written at bootstrap and counts as
  // committed.
  view.commit = base::Index(holds_entries ? 1 : 0);
  view.has_data = revision > 1;  // an empty store is at revision 1
  view.revision = static_cast<std::uint64_t>(revision);
  return view;
}

}  // namespace whitewater::server
