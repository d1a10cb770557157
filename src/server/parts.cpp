#include "server/parts.hpp"

#include <algorithm>
#include <random>

#include "options/discovery_setup.hpp"
#include "server/facts.hpp"
#include "server/introduce.hpp"
#include "server/listeners.hpp"
#include "server/own_attributes.hpp"
#include "server/own_facts.hpp"
#include "server/users.hpp"
#include "server/watches.hpp"

namespace whitewater::server {
namespace {

constexpr base::Duration wait_for_replicas = base::seconds(5);  // the account may not be allowed to read them

// From the kernel's randomness, not from the clock: two copies of one disk may start in the same nanosecond.
base::RunId random_run() {
  std::random_device random;
  return base::RunId((static_cast<std::uint64_t>(random()) << 32U | random()) | 1U);
}

kv::RocksdbOptions store_options(Parts& parts) {
  kv::RocksdbOptions options;
  options.write_buffer_bytes = parts.budget.write_buffer_bytes;
  options.write_buffers_max = parts.budget.write_buffers;
  options.block_cache_bytes = parts.budget.block_cache_bytes;
  options.on_write = [&parts](base::Duration duration) {
    if (parts.metrics) parts.metrics->backend_commit.record_ns(duration.count());
  };
  options.on_repair = [&parts](const std::string& what) { parts.sink.warn("store", what); };
  return options;
}

founding::BootstrapOptions bootstrap_options(const Parts& parts) {
  const options::Options& options = parts.options;
  founding::BootstrapOptions bootstrap;
  bootstrap.name = options.name;
  bootstrap.node_id = parts.node();
  bootstrap.incarnation = parts.disk.identity->incarnation();
  bootstrap.advertise = parts.advertise;
  bootstrap.expect = static_cast<std::uint32_t>(options.bootstrap_expect);
  if (options.bootstrap_first != 0) bootstrap.first = static_cast<std::uint32_t>(options.bootstrap_first);
  bootstrap.single = options.bootstrap_single;
  bootstrap.join_only = options.join_only;
  bootstrap.is_pod = !options.kubernetes_api.empty();
  bootstrap.token = options.bootstrap_token;
  bootstrap.origin = parts.disk.origin;
  bootstrap.awaits_restore = options.await_restore;
  bootstrap.settle = base::milliseconds(options.bootstrap_settle_ms);
  bootstrap.infer_settle = base::milliseconds(options.bootstrap_infer_settle_ms);
  bootstrap.orphan_after = base::milliseconds(3 * options.replace_after_ms);
  if (parts.search->kubernetes() != nullptr && options.bootstrap_single) bootstrap.replicas_wait = wait_for_replicas;
  return bootstrap;
}

void make_discovery(Parts& parts) {
  options::Options& options = parts.options;
  recall_advertised_address(parts.disk, options);
  parts.advertise = advertised_address(options);
  log_search(options, parts.sink);
  adopt_peers_file(options, parts.sink);
  const bool is_fresh = parts.disk.identity->bootstrap().state == founding::MemberState::fresh;
  parts.search = std::make_unique<PeerSearch>(parts.executor, options, is_fresh, parts.rng, parts.sink);
  const founding::BootstrapOptions bootstrap = bootstrap_options(parts);
  if (const std::string refusal = founding::refusal_of(bootstrap); !refusal.empty()) {
    throw base::FatalError(base::ExitCode::usage, refusal);
  }
  parts.bootstrap = std::make_unique<cluster::BootstrapLoop>(
      parts.executor, bootstrap, parts.disk.identity->bootstrap(), parts.peer_calls, *parts.disk.identity, parts.sink);
  // Before the first HELLO, or the leader would take a removed member for a joiner.
  const Disk& disk = parts.disk;
  parts.bootstrap->on_cluster_view(cluster_view_of_disk(holds_entries(disk), disk.store->current_revision()));
  parts.search->refresher().add_listener([&parts](const discovery::PeerSet& peers) {
    // A peers file that came late may state the number of founders and the token.
    if (parts.options.bootstrap_expect == 0 && peers.expect > 1) parts.options.bootstrap_expect = peers.expect;
    if (parts.options.bootstrap_token.empty()) parts.options.bootstrap_token = peers.token;
    parts.gate->on_peers(peers);
    parts.bootstrap->on_peers(peers);
    if (parts.member) parts.member->membership.on_peers(peers);
  });
}

void make_peers(Parts& parts) {
  parts.snapshot_installer = std::make_unique<runtime::SnapshotInstaller>(
      *parts.disk.slots, store_options(parts), [&parts] { return parts.member ? &parts.member->replica : nullptr; },
      [&parts] { return parts.member && parts.member->snapshots.is_sending(); }, parts.sink, parts.snapshot_counters);
  net::PeerAcceptorOptions acceptor;
  acceptor.gate = parts.gate.get();
  parts.acceptor = std::make_unique<net::PeerAcceptor>(parts.peer_calls, parts.watchdog, parts.sink, acceptor,
                                                       parts.snapshot_installer.get());
  parts.peers = std::make_unique<runtime::Peers>(
      parts.executor, parts.search->source(), parts.search->refresher(),
      [&parts] { return parts.peer_calls.identity(); }, base::Rng(parts.rng.next()), parts.sink, parts.gate.get());
  if (parts.options.manual_membership) recall_peer_addresses(parts.disk, *parts.peers);
  parts.peers->on_testimony_call([&parts](base::NodeId peer) { return testimony_for(parts, peer); });
  parts.peers->on_link_up_call([&parts](const net::PeerInfo& peer) {
    if (parts.member && peer.channel == net::Channel::raft) parts.member->replica.on_peer_connected(peer.node);
    on_met(parts, peer);
  });
  parts.peers->on_round_trip_call([&parts](base::NodeId peer, base::Duration duration) {
    parts.metrics->peer_round_trip(base::to_hex(peer)).record_ns(duration.count());
  });
  parts.peers->on_superseded_call([&parts](const net::Refusal& refusal) { end_superseded(parts, refusal); });
}

void add_share_metrics(Parts& parts) {
  const auto add = [&](std::string name, std::size_t limit_bytes, auto used_bytes) {
    const status::Labels labels{{"share", std::move(name)}};
    parts.registry.gauge_callback(
        "whitewater_memory_share_used_bytes", "What a share of the memory holds now.",
        [used_bytes] { return static_cast<double>(used_bytes()); }, labels);
    parts.registry.gauge("whitewater_memory_share_limit_bytes", "The size of a share of the memory.", labels)
        .set(static_cast<double>(limit_bytes));
  };
  add("bodies", parts.budget.bodies_bytes, [&parts] { return parts.http->bodies().held_bytes(); });
  add("answers", parts.budget.answers_bytes, [&parts] { return parts.answers.held_bytes(); });
  add("connections", parts.budget.connections_bytes, [&parts] { return parts.clients.held_bytes(); });
  add("index", parts.budget.index_bytes,
      [&parts] { return parts.member ? parts.member->replica.store().index_bytes() : 0; });
  add("events", parts.budget.events_bytes, [&parts] { return parts.services->watch().events_bytes(); });
  add("recent_changes", parts.budget.recent_changes_bytes, [&parts] { return parts.services->watch().recent_bytes(); });
  parts.registry.counter_callback("whitewater_calls_evicted_total",
                                  "Calls cut off because their client took nothing while others needed the memory.",
                                  [&parts] { return static_cast<double>(parts.clients.evictions().count); });
}

void make_metrics(Parts& parts) {
  parts.metrics = std::make_unique<status::ServerMetrics>(
      parts.registry,
      status::ServerFacts{base::to_hex(parts.node()), parts.about.version, std::string(net::reactor_name()),
                          std::string(log::describe(parts.disk.log->stats().strategy)), parts.about.reactor_reason},
      [&parts] { return take_metrics(parts); });
  add_share_metrics(parts);
  parts.registry.gauge_callback(
      "whitewater_reactor_longest_turn_cpu_seconds",
      "Upper bound of the CPU time between two looks at sockets and timers, since this member began to serve.",
      [&parts] { return std::chrono::duration<double>(parts.turn_meter.longest()).count(); });
  parts.disk.log->on_write_latency([&parts](base::Duration latency) { parts.metrics->on_log_written(latency); });
}

service::ServicesOptions services_options(Parts& parts) {
  const options::Options& options = parts.options;
  const options::MemoryBudget& budget = parts.budget;
  return {.guard = guard_options(options),
          .bcrypt_cost = static_cast<unsigned>(options.bcrypt_cost),
          .kv = {options.max_request_bytes, options.max_txn_ops, {.sorted_bytes = budget.answer_pairs_bytes}},
          .watch = {.max_request_bytes = options.max_request_bytes,
                    .whole_bytes_max = budget.answer_pairs_bytes,
                    .recent_bytes_max = budget.recent_changes_bytes,
                    .events_bytes_max = budget.events_bytes,
                    .progress_interval = base::milliseconds(options.watch_progress_interval_ms),
                    .seed = parts.run.value,
                    .clients = &parts.clients},
          .election_timeout = base::milliseconds(options.election_timeout_ms),
          .seed = parts.run.value};
}

void make_gateways(Parts& parts) {
  service::Boundary& services = parts.services->boundary();
  const std::size_t message_bytes_max = api::message_bytes_for(parts.options.max_request_bytes);
  parts.gateway = std::make_unique<gateway::HttpGateway>(
      gateway::HttpGatewayOptions{parts.about.version, message_bytes_max, parts.options.json_api}, services);
  net::HttpServerOptions http;
  http.body_bytes_max = api::http_body_bytes_for(message_bytes_max);
  http.bodies_bytes_max = parts.budget.bodies_bytes;
  http.clients = &parts.clients;
  parts.http = std::make_unique<net::HttpServer>(parts.executor, *parts.gateway, parts.watchdog, parts.answers, http);
  parts.http_bridge = std::make_unique<net::HttpBridge>(*parts.gateway, parts.watchdog, parts.http->bodies(), http);
  parts.grpc = std::make_unique<gateway::GrpcGateway>(services, message_bytes_max, parts.watchdog,
                                                      parts.http->bodies(), parts.http_bridge.get());
  const net::Http2ServerOptions http2{.streams_max = static_cast<std::uint32_t>(parts.options.max_concurrent_streams),
                                      .clients = &parts.clients};
  parts.http2 = std::make_unique<net::Http2Server>(parts.executor, *parts.grpc, parts.watchdog, parts.http->bodies(),
                                                   parts.answers, http2);
}

}  // namespace

Parts::Parts(net::Executor io, options::ConfigWatch& watched, About started_as, base::LogSink& log_sink)
    : executor(io),
      config(watched),
      options(watched.options()),
      budget(options::share_memory(options.memory_bytes)),
      about(std::move(started_as)),
      sink(log_sink),
      started(net::now()),
      rng(static_cast<std::uint64_t>(net::now().since_start.count())),
      run(random_run()),
      host(*this),
      peer_calls(*this),
      pages(*this),
      inbox(*this),
      ending(*this),
      clients(budget.connections_bytes),
      answers(budget.answers_bytes),
      tasks(io) {
  const service::ServicesOptions of_services = services_options(*this);
  disk = open_disk(options, store_options(*this),
                   {{"reactor", net::reactor_name()}, {"reactor_reason", about.reactor_reason}}, sink);
  sink.info("server", "memory: " + describe(budget), {{"memory_mib", options.memory_bytes >> 20}});
  rng = base::Rng(rng.next() ^ node().value);
  if (!disk.store->auth().was_ever_enabled()) root_password = read_root_password(options);
  gate = std::make_unique<MemberGate>(*this);
  make_discovery(*this);
  make_metrics(*this);
  services = std::make_unique<service::Services>(
 of_services, service::ServicesContext{host, pages, registry, *metrics, answers, tasks, sink});
  services->guard().set_waits_for_auth(!root_password.empty());
  services->guard().set_serves_before_catch_up(options.serve_before_catch_up);
  services->set_backup_rate(options.backup_rate_bytes);
  make_peers(*this);
  make_gateways(*this);
  make_listeners(*this);
  config.on_change([this](const options::Options& changed) { take_live_options(*this, changed); });
}

Parts::~Parts() = default;

}  // namespace whitewater::server
