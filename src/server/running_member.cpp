#include "server/running_member.hpp"

#include "base/assert.hpp"
#include "options/retention.hpp"
#include "server/introduce.hpp"
#include "server/log_beginning.hpp"
#include "server/own_attributes.hpp"
#include "server/parts.hpp"

namespace whitewater::server {
namespace {

// A member that was removed while it was away learns of it within a second or two. Until then a heartbeat that was sent
// before the removal may make it believe that it has caught up.
constexpr base::Duration old_news_time = base::seconds(3);

replica::MemberOptions member_options(const Parts& parts) {
  const options::Options& options = parts.options;
  replica::ReplicaOptions replica;
  replica.node.id = parts.node();
  replica.node.election_timeout = base::milliseconds(options.election_timeout_ms);
  replica.node.heartbeat_interval = base::milliseconds(options.heartbeat_interval_ms);
  replica.node.lease_reads = options.lease_reads;
  replica.node.cache_bytes_max = parts.budget.entry_cache_bytes;
  replica.node.uncommitted_bytes_max = parts.budget.uncommitted_bytes;
  replica.overlay_bytes_max = parts.budget.overlay_bytes;
  replica.incarnation = parts.disk.identity->incarnation();
  replica.request_timeout = base::milliseconds(options.request_timeout_ms);
  replica.pending_proposals_max = options.proposal_queue_requests;
  replica.pending_bytes_max = options.proposal_queue_bytes;
  const auto retention = options::retention_of(options);
  WW_ASSERT_MSG(retention.has_value(), "load_options has checked it");
  replica::MemberOptions member;
  member.replica = replica;
  member.disk_stall_limit = base::milliseconds(options.disk_stall_ms);
  member.quota_bytes = options.quota_backend_bytes;
  member.index_bytes_max = parts.budget.index_bytes;
  member.auto_compaction = {.period = retention->time, .revisions = retention->revisions};
  return member;
}

cluster::AutopilotOptions autopilot_options(const options::Options& options) {
  cluster::AutopilotOptions autopilot;
  autopilot.stabilization = base::milliseconds(options.stabilization_ms);
  autopilot.replace_after = base::milliseconds(options.replace_after_ms);
  autopilot.dead_server_timeout = base::milliseconds(options.dead_server_timeout_ms);
  autopilot.voters_max = options.max_voters;
  autopilot.is_manual = options.manual_membership;
  return autopilot;
}

// What this member is in its cluster: one line at each change, so that the log of a new pod tells that it joined.
void log_own_role(const Parts& parts, const core::Configuration& configuration, std::string& last_role) {
  const std::string role = configuration.is_voter(parts.node())     ? "voter"
                           : configuration.is_learner(parts.node()) ? "learner"
                           : last_role.empty()                      ? ""
                                                                    : "no member any more";
  if (role == last_role) return;
  last_role = role;
  parts.sink.info(
      "server", "in the cluster: " + role + ", of " + std::to_string(configuration.members().size()) + " members",
      {{"cluster_id", base::to_hex(parts.disk.identity->cluster())}, {"voters", configuration.voters.size()}});
}

}  // namespace

RunningMember::RunningMember(Parts& parts, core::NodeStart start)
    : replica(parts.executor, member_options(parts), std::move(start), std::move(parts.disk.store), *parts.disk.log,
              log_tokens_used, parts.disk.identity->directory().path(), *parts.peers, parts.sink),
      snapshots(parts.executor, replica, *parts.peers, parts.options.snapshot_rate_bytes, base::Rng(parts.rng.next()),
                parts.sink, parts.snapshot_counters),
      attributes(parts.executor, own_attributes(parts.options, parts.advertise, *parts.disk.identity),
                 *parts.disk.identity, replica, *parts.peers, parts.peer_calls),
      places(parts.executor, attributes.table(), replica, *parts.peers, parts.peer_calls),
      membership(autopilot_options(parts.options), parts.options.name, replica, *parts.peers, attributes, places,
                 parts.disk.identity->directory().path() + "/membership.jsonl", parts.registry, parts.sink),
      farewell(parts.executor, parts.options.pod_uid, *parts.disk.identity, replica, membership, *parts.peers,
               parts.peer_calls, parts.sink),
      removals(parts.node(), replica, *parts.peers, parts.peer_calls, parts.ending),
      lease_questions(parts.node(), replica, *parts.peers, parts.peer_calls),
      process_started_(parts.started) {
  observe(parts);
}

void RunningMember::observe(Parts& parts) {
  runtime::ReplicaObservers& observers = replica.observers();
  observers.on_missing = [&parts](const std::optional<core::MissingEntry>& missing) { note_missing(parts, missing); };
  observers.on_configuration = [&parts, last_role = std::string()](const core::Configuration& configuration) mutable {
    parts.peers->set_configuration(configuration);
    log_own_role(parts, configuration, last_role);
  };
  observers.on_revision = [&parts](kv::Revision revision) { parts.services->watch().on_revision(revision); };
  observers.on_snapshot_wanted = [this](base::NodeId peer) { snapshots.send(peer); };
  observers.on_apply_latency = [&parts](base::Duration latency) { parts.metrics->on_applied(latency); };
  observers.on_log_batch = [&parts](std::size_t entries) {
    parts.metrics->batch_entries.record(static_cast<double>(entries));
  };
  membership.on_removed_call([&parts](const std::string& how) { parts.ending.on_removed(how); });
}

bool RunningMember::takes_part() const {
  return replica.has_caught_up() && net::now() - process_started_ > old_news_time;
}

}  // namespace whitewater::server
