#include "server/status/own_facts.hpp"

#include <chrono>

#include "net/refusals.hpp"
#include "server/parts.hpp"
#include "server/status/usage.hpp"
#include "service/guard.hpp"

namespace whitewater::server {
namespace {

Facts::Replica replica_facts(const Parts& parts) {
  const RunningMember& member = *parts.peering->member;
  const core::Node& node = member.replica.node();
  const replica::Replica& replica = member.replica.replica();
  const kv::Store& store = member.replica.store();
  Facts::Replica facts;
  facts.configuration = node.configuration();
  facts.committed_configuration = node.committed_configuration();
  facts.role = node.role();
  facts.leader = node.leader();
  facts.term = node.term();
  facts.committed = node.committed();
  facts.known_committed = node.known_committed();
  facts.applied = store.applied_index();
  facts.holds_entries = !node.log().last_index().is_zero();
  for (const core::Member& other : facts.configuration.members()) {
    if (parts.peering->peers->is_connected(other.id)) facts.connected.insert(other.id);
    const auto removed_at = member.membership.gives_up_at(other.id);
    if (!removed_at) continue;
    const std::int64_t from_now_ms = (*removed_at - net::now()) / base::milliseconds(1);
    facts.removals.push_back({other.id.value, (unix_ms_now() + from_now_ms) / 1000});
  }
  facts.waits_for_vote = member.membership.waits_for_vote();
  facts.applied_lag = member.replica.fsm().catch_up().recent_lag(net::now());
  facts.event_loop_gap = net::now() - replica.last_tick();
  facts.is_volume_full = member.replica.fsm().is_volume_full();
  facts.is_quota_used_up = member.replica.fsm().is_quota_used_up();
  facts.index_bytes = store.index_bytes();
  facts.index_bytes_max = parts.index_room->bytes_max();
  facts.index_bytes_of_clients = parts.context.budget.index_bytes - facts.index_bytes_max;
  facts.member_with_full_index = parts.index_room->full_member();
  facts.uncompacted_time = member.replica.fsm().uncompacted_time();
  facts.compacts_automatically = member.replica.fsm().compacts_automatically();
  facts.failure = store.failure();
  facts.revision = store.current_revision();
  facts.compact_revision = store.compact_revision();
  facts.store = store.counters();
  facts.counters = member.replica.fsm().counters();
  facts.symptom = member.replica.symptom();
  facts.stalls = replica.stalls().stalls;
  facts.proposals_pending = replica.pending_proposals() + member.replica.queued_writes();
  facts.proposals_failed = replica.proposals_failed();
  return facts;
}

}  // namespace

Facts facts_of(const Parts& parts) {
  const options::Options& options = parts.context.options;
  Facts facts;
  facts.name = options.name;
  facts.node = parts.node();
  facts.address = parts.peering->advertise;
  facts.peer_tls = parts.peering->gate->state();
  facts.zone = options.zone;
  facts.node_name = options.node_name;
  facts.preferred_leader_zone = options.preferred_leader_zone;
  facts.version = parts.context.about.version;
  facts.reactor = net::reactor_name();
  facts.disk_stall_limit = base::milliseconds(options.disk_stall_ms);
  facts.quota_bytes = options.quota_backend_bytes;
  facts.is_data_volatile = parts.disk.identity->directory().filesystem().is_volatile;
  facts.is_config_invalid = !parts.config.problem().empty();
  facts.unix_ms = unix_ms_now();
  facts.phase = parts.peering->member ? status::StartupPhase::serving : status::StartupPhase::waiting_for_peers;
  facts.serving = parts.services->guard().state();
  facts.is_draining = parts.context.condition.is_draining;
  if (facts.serving.is_stale) facts.staleness = staleness_of(parts.standby->report());
  facts.overload = parts.frontend->overload();
  facts.foreign_data = parts.context.condition.foreign_data;
  facts.bootstrap = parts.peering->bootstrap->status();
  facts.discovery_error = parts.peering->search->source().last_known().last_error;
  facts.discovery_age = parts.peering->search->age();
  facts.damage = parts.context.condition.damage;
  facts.awaits_initial_check = parts.context.condition.awaits_initial_check;
  facts.is_log_open = parts.disk.log != nullptr;
  if (facts.is_log_open) facts.log = parts.disk.log->stats();
  facts.snapshots = parts.peering->snapshot_counters;
  if (parts.peering->member) facts.outrun_members = parts.peering->member->snapshots.outrun_members().size();
  facts.http = parts.frontend->traffic();
  facts.listener = parts.frontend->listener().counters();
  facts.acceptor = parts.peering->acceptor->counters();
  for (const auto& [peer, traffic] : parts.peering->peers->traffic())
    facts.messages_dropped += traffic.dropped_messages;
  if (parts.peering->member) facts.replica = replica_facts(parts);
  return facts;
}

status::ServerSnapshot take_metrics(Parts& parts) {
  status::ServerMetrics& metrics = *parts.context.metrics;
  for (const auto& [peer, traffic] : parts.peering->peers->traffic()) {
    metrics.peer_sent_bytes(base::to_hex(peer)).set(static_cast<double>(traffic.sent_bytes));
    metrics.peer_sent_failures(base::to_hex(peer)).set(static_cast<double>(traffic.dropped_messages));
  }
  for (const auto& [peer, bytes] : parts.peering->acceptor->received_bytes()) {
    metrics.peer_received_bytes(base::to_hex(peer)).set(static_cast<double>(bytes));
  }
  Usage usage = usage_now(parts.disk.identity->directory().path());
  usage.open_fds = count_open_fds();
  usage.start_time_seconds = std::chrono::duration<double>(parts.context.started_at.time_since_epoch()).count();
  if (parts.peering->member) usage.store = parts.peering->member->replica.store().size();
  status::ServerSnapshot snapshot = metrics_of(facts_of(parts), usage);
  if (const WatchedTls* tls = parts.frontend->client_tls())
    snapshot.certificate_expires_unix_s = tls->state().expires_unix_s;
  const status::DoctorInput::Security security = parts.peering->gate->facts();
  snapshot.peer_certificate_expires_unix_s = security.of_members.expires_unix_s;
  snapshot.has_peer_tls = parts.peering->gate->tls() != nullptr;
  snapshot.are_peers_closed = !parts.peering->gate->may_dial_plain();
  snapshot.has_auth = security.has_auth;
  snapshot.auth_failures = parts.services->guard().refusals();
  for (const auto refusal :
       {net::RefusalKind::request_overload, net::RefusalKind::request_too_large, net::RefusalKind::watch_overload}) {
    snapshot.refused_beside_calls += net::count_of(refusal);
  }
  const auto& watches = parts.services->watch().counts();
  snapshot.watch_streams = watches.clients;
  snapshot.watches = watches.watches;
  snapshot.watches_behind = watches.behind;
  snapshot.watch_events = watches.events;
  return snapshot;
}

std::vector<status::MemoryShare> memory_shares(const Parts& parts) {
  const Context& context = parts.context;
  const options::MemoryBudget& budget = context.budget;
  const kv::Store* store = parts.peering->member ? &parts.peering->member->replica.store() : nullptr;
  const service::WatchService& watch = parts.services->watch();
  return {{"index", store != nullptr ? store->index_bytes() : 0, parts.index_room->bytes_max()},
          {"records", store != nullptr ? store->persisted_records()->cached_bytes() : 0, budget.record_cache_bytes},
          {"connections", context.clients.held_bytes(), context.clients.bytes_max()},
          {"bodies", context.bodies.held_bytes(), context.bodies.bytes_max()},
          {"answers", context.answers.held_bytes(), context.answers.bytes_max()},
          {"events", watch.events_bytes(), watch.events_bytes_max()},
          {"recent_changes", watch.recent_bytes(), budget.recent_changes_bytes},
          {"pool", context.pool.lent_bytes(), context.pool.bytes()}};
}

status::MemberStats stats_of(const Parts& parts) {
  const Usage usage = usage_now(parts.disk.identity->directory().path());
  const log::LogStats log = parts.disk.log ? parts.disk.log->stats() : log::LogStats();
  status::MemberStats stats;
  stats.resident_bytes = usage.resident_bytes;
  stats.memory_bytes = parts.context.options.memory_bytes;
  stats.shares = memory_shares(parts);
  stats.volume_bytes = static_cast<std::uint64_t>(usage.volume_bytes);
  stats.volume_free_bytes = static_cast<std::uint64_t>(usage.volume_free_bytes);
  if (parts.peering->member) stats.store_bytes = parts.peering->member->replica.store().size().in_use_bytes;
  stats.quota_bytes = parts.context.options.quota_backend_bytes;
  stats.log_segments = log.segments - log.segments_free;
  stats.log_segments_max = log.segments_max;
  if (const WatchedTls* tls = parts.frontend->client_tls())
    stats.certificate_expires_unix_s = tls->state().expires_unix_s;
  stats.peer_certificate_expires_unix_s = parts.peering->gate->facts().of_members.expires_unix_s;
  return stats;
}

}  // namespace whitewater::server
