#include "server/status/facts.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "server/peering/peering.hpp"
#include "status/damage_findings.hpp"

namespace whitewater::server {
namespace {

std::int64_t milliseconds_of(base::Duration duration) { return duration / base::milliseconds(1); }

status::Standing state_of(const Facts& facts) {
  if (facts.replica->configuration.is_voter(facts.node)) return status::Standing::voter;
  if (facts.replica->configuration.is_learner(facts.node)) return status::Standing::learner;
  return status::Standing::none;
}

struct Shortage {
  std::string error;
  std::string step;
};

Shortage shortage_of(const Facts& facts) {
  const Facts::Replica& replica = *facts.replica;
  const std::string make_room =
      "`whitewater top` names the prefix that grows. Stop its writer (`whitewater quota set PREFIX --keys N`), delete what "
      "nobody needs (`whitewater del --prefix PREFIX`), and drop the history (`whitewater compaction current`). "
      "If the keys are needed, ";
  if (replica.is_volume_full) {
    return {"the volume is almost full: writes are refused",
            "look whether other files fill it (`df`, `du`). Else " + make_room + "enlarge the volume"};
  }
  if (replica.is_quota_used_up) {
    return {"the store has used up its quota: writes are refused", make_room + "raise --quota-backend-bytes"};
  }
  const std::string index_step = make_room + "give the members more memory";
  if (replica.index_bytes >= replica.index_bytes_max) {
    const std::uint64_t lent_mib = replica.index_bytes_of_clients >> 20;
    const std::string lent =
        lent_mib == 0 ? "" : " (clients' connections keep " + std::to_string(lent_mib) + " MiB of its share)";
    return {"the index of the keys has used up its memory" + lent + ": writes are refused", index_step};
  }
  if (!replica.member_with_full_index.empty()) {
    return {
        "the index of the keys has used up its memory at " + replica.member_with_full_index + ": writes are refused",
        index_step};
  }
  if (!facts.log.is_full) return {};
  return {
      "the log's size budget is used up: a member is away or the store cannot flush",
      "`whitewater members` shows a member that is away: bring it back. Else look at the volume (`df`), or raise --log-budget-bytes"};
}

bool is_damaged(const Facts& facts) { return facts.damage.condition != repair::Condition::whole; }

// The store knows of its damage a moment before the report does.
std::string damage_of(const Facts& facts) {
  if (is_damaged(facts)) return status::damage_text(facts.damage);
  const bool has_met_damage = facts.replica && facts.replica->failure && facts.replica->failure->is_damage;
  return has_met_damage ? "the store is damaged" : "";
}

status::MemberRole role_of_voter(core::Role role) {
  switch (role) {
    case core::Role::leader:
      return status::MemberRole::leader;
    case core::Role::pre_candidate:
      return status::MemberRole::pre_candidate;
    case core::Role::candidate:
      return status::MemberRole::candidate;
    case core::Role::follower:
      break;
  }
  return status::MemberRole::follower;
}

}  // namespace

status::HealthInput health_of(const Facts& facts) {
  status::HealthInput input;
  input.phase = facts.phase;
  input.serving = facts.serving;
  input.is_draining = facts.is_draining;
  input.overload = facts.overload;
  input.staleness = facts.staleness;
  input.disk_stalled_ms = milliseconds_of(facts.log.oldest_write_age);
  input.damage = damage_of(facts);
  input.awaits_initial_check = facts.awaits_initial_check;
  if (!facts.replica && is_damaged(facts)) {
    input.phase_text = "its damaged data keeps this member out of the cluster";
    return input;
  }
  if (!facts.replica) {
    input.phase_text = facts.foreign_data.empty() ? facts.bootstrap.reason : facts.foreign_data;
    // An error of discovery explains why other members are missing.
    const bool is_told = input.phase_text.find(facts.discovery_error) != std::string::npos;
    if (facts.foreign_data.empty() && !is_told) input.phase_text += "; " + facts.discovery_error;
    return input;
  }
  const Facts::Replica& replica = *facts.replica;
  input.member = state_of(facts);
  if (input.member == status::Standing::none) input.phase_text = facts.bootstrap.reason;
  input.is_learner_by_intent = input.member == status::Standing::learner && !replica.waits_for_vote;
  if (replica.failure && !replica.failure->is_damage) input.fatal = input.store_error = replica.failure->text;
  if (facts.serving.is_outranked) input.outranked = facts.bootstrap.reason;
  input.is_leader = replica.role == core::Role::leader;
  input.is_leader_known = !replica.leader.is_zero();
  input.disk_stall_limit_ms = milliseconds_of(facts.disk_stall_limit);
  input.applied_lag_ms = milliseconds_of(replica.applied_lag);
  input.applied_index = replica.applied.value;
  input.committed_index = replica.known_committed.value;
  input.event_loop_gap_ms = milliseconds_of(replica.event_loop_gap);
  Shortage shortage = shortage_of(facts);
  input.space_error = std::move(shortage.error);
  input.space_step = std::move(shortage.step);
  return input;
}

std::string unreadiness_of(const Facts& facts) {
  std::string reason;
  for (const status::CheckResult& check : status::run_checks(status::ProbeKind::readyz, health_of(facts))) {
    if (check.error.empty()) continue;
    reason += (reason.empty() ? "" : "; ") + std::string(check.name) + ": " + check.error;
    if (check.name == "data_corruption") break;  // it explains the other checks that fail
  }
  return reason;
}

status::MemberRow row_of(const Facts& facts) {
  status::MemberRow row;
  row.name = facts.name;
  row.id = facts.node.value;
  row.address = facts.address;
  if (facts.is_log_open) row.log_strategy = log::describe(facts.log.strategy);
  row.reactor = facts.reactor;
  row.version = facts.version;
  row.peer_tls = facts.peer_tls;
  row.zone = facts.zone;
  row.node_name = facts.node_name;
  row.preferred_leader_zone = facts.preferred_leader_zone;
  row.role = is_damaged(facts) && !facts.replica ? status::MemberRole::damaged : status::MemberRole::joining;
  row.unix_ms = facts.unix_ms;
  if (facts.replica) {
    const Facts::Replica& replica = *facts.replica;
    const status::Standing state = state_of(facts);
    if (state == status::Standing::learner) row.role = status::MemberRole::learner;
    if (state == status::Standing::voter) row.role = role_of_voter(replica.role);
    row.term = replica.term.value;
    row.commit_index = replica.committed.value;
    row.applied_index = replica.applied.value;
    row.leader = replica.leader.value;
    row.votes = state == status::Standing::voter;
    row.removals = replica.removals;
    row.symptom = replica.symptom;
  }
  row.reason = unreadiness_of(facts);
  row.healthy = row.reason.empty();
  return row;
}

founding::ClusterView cluster_view_of(const Facts& facts) {
  WW_ASSERT(facts.replica.has_value());
  const Facts::Replica& replica = *facts.replica;
  founding::ClusterView view = cluster_view_of_disk(replica.holds_entries, replica.revision);
  view.term = replica.term;
  view.members = replica.committed_configuration.members();
  // Without a store the configuration may be an old one, and a later member would take itself for removed.
  if (facts.serving.is_store_damaged) view.members.clear();
  view.has_data |= facts.serving.is_store_damaged;
  view.is_in_configuration = replica.committed_configuration.contains(facts.node);
  view.commit = std::max(view.commit, replica.committed);
  view.has_silent_members = std::any_of(view.members.begin(), view.members.end(), [&](const core::Member& member) {
    return member.id != facts.node && !replica.connected.contains(member.id);
  });
  view.is_without_leader = replica.leader.is_zero();
  return view;
}

status::History history_of(const Facts::Replica& replica, const kv::StoreSize& size) {
  status::History history;
  history.revisions = replica.revision - std::max<kv::Revision>(replica.compact_revision, 1);
  history.keys = size.keys;
  history.bytes = size.in_use_bytes;
  history.was_ever_compacted = replica.compact_revision > 0;
  history.uncompacted_ms = milliseconds_of(replica.uncompacted_time);
  history.is_automatic = replica.compacts_automatically;
  history.index_bytes = replica.index_bytes;
  history.index_bytes_max = replica.index_bytes_max;
  return history;
}

status::ServerSnapshot metrics_of(const Facts& facts, const Usage& usage) {
  status::ServerSnapshot metrics;
  metrics.log_bytes_written = facts.log.written_bytes;
  metrics.log_batches = facts.log.batches;
  metrics.log_segments_used = facts.log.segments - facts.log.segments_free;
  metrics.log_segments_max = facts.log.segments_max;
  metrics.snapshots_sent = facts.snapshots.sent;
  metrics.outrun_members = facts.outrun_members;
  metrics.snapshots_failed = facts.snapshots.failed;
  metrics.snapshots_installed = facts.snapshots.installed;
  metrics.snapshot_sent_bytes = facts.snapshots.sent_bytes;
  metrics.snapshot_received_bytes = facts.snapshots.received_bytes;
  metrics.discovery_stale_seconds = static_cast<double>(facts.discovery_age.count()) * 1e-9;
  metrics.is_expect_inferred = facts.bootstrap.is_inferred;
  metrics.is_config_invalid = facts.is_config_invalid;
  metrics.is_data_volatile = facts.is_data_volatile;
  metrics.damage = facts.damage;
  metrics.start_time_seconds = usage.start_time_seconds;
  metrics.cpu_seconds = usage.cpu_seconds;
  metrics.resident_bytes = usage.resident_bytes;
  metrics.virtual_bytes = usage.virtual_bytes;
  metrics.open_fds = usage.open_fds;
  metrics.max_fds = usage.max_fds;
  metrics.quota_bytes = facts.quota_bytes != 0 ? static_cast<std::int64_t>(facts.quota_bytes) : usage.volume_bytes;
  metrics.volume_bytes = usage.volume_bytes;
  metrics.free_bytes = usage.volume_free_bytes;
  metrics.connections_opened = facts.http.connections;
  metrics.connections = facts.http.open_connections;
  metrics.connections_refused = facts.listener.refused_full;
  metrics.connections_timed_out = facts.http.timeouts;
  metrics.connections_silent = facts.listener.sniff_timeouts;
  metrics.accept_errors = facts.listener.accept_errors;
  metrics.http_bad_requests = facts.http.bad_requests;
  metrics.peer_bad_frames = facts.acceptor.bad_frames;
  metrics.peer_misrouted_messages = facts.acceptor.misrouted_messages;
  metrics.peer_evicted_strangers = facts.acceptor.evicted_strangers;
  metrics.client_sent_bytes = facts.http.sent_bytes;
  metrics.client_received_bytes = facts.http.received_bytes;
  metrics.heartbeat_send_failures = facts.messages_dropped;
  if (!facts.replica) return metrics;
  const Facts::Replica& replica = *facts.replica;
  metrics.has_leader = !replica.leader.is_zero();
  metrics.is_leader = replica.role == core::Role::leader;
  metrics.is_learner = replica.configuration.is_learner(facts.node);
  metrics.leader_changes = replica.counters.leader_changes;
  metrics.event_loop_stalls = replica.stalls;
  metrics.disk_stalls = replica.counters.disk_stalls;
  metrics.symptom = replica.symptom;
  metrics.sick_hand_overs = replica.counters.sick_hand_overs;
  metrics.proposals_committed = replica.committed.value;
  metrics.proposals_applied = replica.applied.value;
  metrics.proposals_pending = replica.proposals_pending;
  metrics.proposals_failed = replica.proposals_failed;
  metrics.read_indexes_failed = replica.counters.reads_failed;
  metrics.term = replica.term.value;
  metrics.db_size_bytes = static_cast<std::int64_t>(usage.store.total_bytes);
  metrics.db_size_in_use_bytes = static_cast<std::int64_t>(usage.store.in_use_bytes);
  metrics.current_revision = replica.revision;
  metrics.compact_revision = replica.compact_revision;
  metrics.keys = usage.store.keys;
  metrics.is_history_unattended = status::is_unattended(history_of(replica, usage.store));
  metrics.log_entries = replica.counters.entries_logged;
  metrics.leases_granted = replica.counters.leases_granted;
  metrics.leases_revoked = replica.counters.leases_revoked;
  metrics.leases_renewed = replica.counters.leases_renewed;
  metrics.leases_expired = replica.counters.leases_expired;
  metrics.puts = replica.store.puts;
  metrics.deletes = replica.store.deletes;
  metrics.ranges = replica.store.ranges;
  metrics.txns = replica.store.txns;
  metrics.put_bytes = replica.store.put_bytes;
  return metrics;
}

}  // namespace whitewater::server
