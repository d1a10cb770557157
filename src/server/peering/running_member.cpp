#include "server/peering/running_member.hpp"

#include "base/assert.hpp"
#include "options/check.hpp"
#include "options/retention.hpp"
#include "server/peering/introduce.hpp"
#include "server/peering/log_beginning.hpp"
#include "server/peering/own_attributes.hpp"
#include "server/peering/peering.hpp"

namespace whitewater::server {
namespace {

// A member that was removed while it was away learns of it within a second or two. Until then a heartbeat that was sent
// before the removal may make it believe that it has caught up.
constexpr base::Duration old_news_time = base::seconds(3);

replica::MemberOptions member_options(const Peering& peering) {
  const options::Options& options = peering.context.options;
  replica::ReplicaOptions replica;
  replica.node.id = peering.node();
  replica.node.election_timeout = base::milliseconds(options.election_timeout_ms);
  replica.node.heartbeat_interval = base::milliseconds(options.heartbeat_interval_ms);
  replica.node.lease_reads = options.lease_reads;
  replica.node.cache_bytes_max = peering.context.budget.entry_cache_bytes;
  replica.node.uncommitted_bytes_max = peering.context.budget.uncommitted_bytes;
  replica.node.gathered_bytes_max = 128UL << 10;
  replica.node.commit_notice_delay = base::milliseconds(2);
  replica.node.read_round_patience = base::milliseconds(3);
  replica.node.pipeline_interval = base::microseconds(500);
  replica.store_delay = base::milliseconds(10);
  replica.overlay_bytes_max = peering.context.budget.overlay_bytes;
  replica.incarnation = peering.disk.identity->incarnation();
  replica.sequence_offset = static_cast<std::uint32_t>(peering.context.run.value);
  replica.request_timeout = base::milliseconds(options.request_timeout_ms);
  replica.pending_proposals_max = options.proposal_queue_requests;
  replica.pending_bytes_max = options.proposal_queue_bytes;
  const auto retention = options::retention_of(options);
  WW_ASSERT_MSG(retention.has_value(), "load_options has checked it");
  replica::MemberOptions member;
  member.replica = replica;
  member.disk_stall_limit = base::milliseconds(options.disk_stall_ms);
  member.quota_bytes = options.quota_backend_bytes;
  member.index_bytes_max = peering.context.budget.index_bytes;
  member.auto_compaction = {.period = retention->time, .revisions = retention->revisions};
  // The delays of a healthy machine do not shrink with the time-outs.
  member.sickness_heartbeat_min = base::milliseconds(100);
  member.sickness_timeout_min = base::seconds(1);
  return member;
}

cluster::AutopilotOptions autopilot_options(const options::Options& options) {
  cluster::AutopilotOptions autopilot;
  autopilot.stabilization = base::milliseconds(options.stabilization_ms);
  autopilot.replace_after = base::milliseconds(options.replace_after_ms);
  autopilot.dead_server_timeout = base::milliseconds(options.dead_server_timeout_ms);
  autopilot.voters_max = options.max_voters;
  autopilot.is_manual = options.manual_membership;
  autopilot.is_anonymous = effective_discovery(options) == options::DiscoveryMethod::dns_name;
  return autopilot;
}

// What this member is in its cluster: one line at each change, so that the log of a new pod tells that it joined.
void log_own_role(const Peering& peering, const core::Configuration& configuration, std::string& last_role) {
  const std::string role = configuration.is_voter(peering.node())     ? "voter"
                           : configuration.is_learner(peering.node()) ? "learner"
                           : last_role.empty()                        ? ""
                                                                      : "no member any more";
  if (role == last_role) return;
  last_role = role;
  peering.context.sink.info(
      "server", "in the cluster: " + role + ", of " + std::to_string(configuration.members().size()) + " members",
      {{"cluster_id", base::to_hex(peering.disk.identity->cluster())}, {"voters", configuration.voters.size()}});
}

}  // namespace

RunningMember::RunningMember(Peering& peering, core::NodeStart start)
    : replica(peering.context.executor, member_options(peering), std::move(start), std::move(peering.disk.store),
              *peering.disk.log, log_tokens_used, peering.disk.identity->directory().path(), *peering.peers,
              peering.context.sink),
      snapshots(peering.context.executor, replica, *peering.peers, *peering.repairs,
                peering.context.options.snapshot_rate_bytes, base::Rng(peering.context.rng.next()),
                peering.context.sink, peering.snapshot_counters),
      attributes(peering.context.executor,
                 own_attributes(peering.context.options, peering.advertise, *peering.disk.identity),
                 *peering.disk.identity, replica, *peering.peers, peering.rpc),
      places(peering.context.executor, attributes.table(), replica, *peering.peers, peering.rpc),
      membership(autopilot_options(peering.context.options), peering.context.options.name, replica, *peering.peers,
                 attributes, places, peering.disk.identity->directory().path() + "/membership.jsonl",
                 peering.context.registry, peering.context.sink),
      farewell(peering.context.options.pod_uid, *peering.disk.identity, replica, membership, peering.rpc,
               peering.context.sink),
      removals(peering.node(), replica, *peering.peers, peering.rpc, peering.hooks.removal),
      lease_questions(replica, features, peering.rpc),
      features(peering.context.options, replica, *peering.peers, attributes, lease_questions),
      process_started_(peering.context.started) {
  observe(peering);
}

void RunningMember::observe(Peering& peering) {
  runtime::ReplicaObservers& observers = replica.observers();
  observers.on_missing = [&peering](const std::optional<core::MissingEntry>& missing) {
    note_missing(peering, missing);
  };
  observers.on_configuration = [&peering, last_role = std::string()](const core::Configuration& configuration) mutable {
    peering.peers->set_configuration(configuration);
    log_own_role(peering, configuration, last_role);
  };
  observers.on_revision = peering.hooks.on_revision;
  observers.on_snapshot_wanted = [this](base::NodeId peer) { snapshots.send(peer); };
  observers.on_apply_latency = [&peering](base::Duration latency) { peering.context.metrics->on_applied(latency); };
  observers.on_log_batch = [&peering](std::size_t entries) {
    peering.context.metrics->batch_entries.record(static_cast<double>(entries));
  };
  membership.on_removed_call(peering.hooks.on_removed);
}

bool RunningMember::takes_part() const {
  return replica.has_caught_up() && net::now() - process_started_ > old_news_time;
}

}  // namespace whitewater::server
