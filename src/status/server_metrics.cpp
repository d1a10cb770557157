#include "status/server_metrics.hpp"

#include <memory>
#include <span>
#include <utility>

#include "api/version.hpp"
#include "base/assert.hpp"
#include "status/damage_reports.hpp"

namespace whitewater::status {
namespace {

using Read = double (*)(const ServerSnapshot&);
struct SnapshotRow {
  std::string_view name;
  std::string_view help;
  bool is_counter;
  Read read;
};

template <auto Member>
double read_member(const ServerSnapshot& snapshot) {
  return static_cast<double>(snapshot.*Member);
}

template <auto Member>
double read_damage(const ServerSnapshot& snapshot) {
  return static_cast<double>(snapshot.damage.*Member);
}

template <auto Pass, auto Member>
double read_pass(const ServerSnapshot& snapshot) {
  return static_cast<double>(snapshot.damage.*Pass.*Member);
}

// The metrics that are read from a ServerSnapshot. Each of etcd's metrics keeps the type that it has in etcd, for tools
// that check metric types. That is why a few ever-growing values are gauges instead of counters.
constexpr SnapshotRow snapshot_rows[] = {
    {"etcd_server_has_leader", "1 while this member knows a leader.", false, read_member<&ServerSnapshot::has_leader>},
    {"etcd_server_is_leader", "1 while this member leads.", false, read_member<&ServerSnapshot::is_leader>},
    {"etcd_server_is_learner", "1 while this member has no vote.", false, read_member<&ServerSnapshot::is_learner>},
    {"etcd_server_leader_changes_seen_total", "Times that this member has learned of a new leader.", true,
     read_member<&ServerSnapshot::leader_changes>},
    {"whitewater_event_loop_stalls_total", "Gaps in the event loop over half the election timeout.", true,
     read_member<&ServerSnapshot::event_loop_stalls>},
    {"whitewater_disk_stalls_total", "Times that a write of the log took longer than the limit of disk_stall_ms.", true,
     read_member<&ServerSnapshot::disk_stalls>},
    {"whitewater_sick_hand_overs_total", "Times that this leader began to hand over because a majority found it slow.",
     true, read_member<&ServerSnapshot::sick_hand_overs>},
    {"etcd_server_proposals_committed_total", "Index of the newest entry that this member knows to be committed.",
     false, read_member<&ServerSnapshot::proposals_committed>},
    {"etcd_server_proposals_applied_total", "Index of the newest entry in this member's store.", false,
     read_member<&ServerSnapshot::proposals_applied>},
    {"etcd_server_proposals_pending", "Writes of this member's clients that wait for their outcome.", false,
     read_member<&ServerSnapshot::proposals_pending>},
    {"etcd_server_proposals_failed_total", "Writes that this member accepted, and then refused, dropped or gave up on.",
     true, read_member<&ServerSnapshot::proposals_failed>},
    {"etcd_server_read_indexes_failed_total", "Linearizable reads for which no leader gave its confirmation.", true,
     read_member<&ServerSnapshot::read_indexes_failed>},
    {"etcd_server_heartbeat_send_failures_total", "Messages for other members that were dropped before they were sent.",
     true, read_member<&ServerSnapshot::heartbeat_send_failures>},
    {"etcd_server_quota_backend_bytes", "What the store may take in bytes: its quota, or else the data volume.", false,
     read_member<&ServerSnapshot::quota_bytes>},
    {"whitewater_data_volume_bytes", "Size of the data volume in bytes.", false,
     read_member<&ServerSnapshot::volume_bytes>},
    {"whitewater_certificate_expires_timestamp_seconds",
     "When the certificate that clients see expires, in seconds since 1970; 0 without TLS.", false,
     read_member<&ServerSnapshot::certificate_expires_unix_s>},
    {"whitewater_peer_certificate_expires_timestamp_seconds",
     "When the certificate that members see expires, in seconds since 1970; 0 without one.", false,
     read_member<&ServerSnapshot::peer_certificate_expires_unix_s>},
    {"whitewater_peer_tls_enabled", "1 if this member has a secret or a certificate for its peers.", false,
     read_member<&ServerSnapshot::has_peer_tls>},
    {"whitewater_peers_closed", "1 if this member refuses peers that speak plain text.", false,
     read_member<&ServerSnapshot::are_peers_closed>},
    {"whitewater_auth_enabled", "1 if clients need a user.", false, read_member<&ServerSnapshot::has_auth>},
    {"whitewater_auth_failures_total", "Logins and calls that were refused for want of an identity or a right.", true,
     read_member<&ServerSnapshot::auth_failures>},
    {"whitewater_data_volume_free_bytes", "Free space on the data volume in bytes.", false,
     read_member<&ServerSnapshot::free_bytes>},
    {"etcd_mvcc_db_total_size_in_bytes", "Bytes that the store takes on its volume.", false,
     read_member<&ServerSnapshot::db_size_bytes>},
    {"etcd_mvcc_db_total_size_in_use_in_bytes", "Bytes of the keys, values and history that no compaction has removed.",
     false, read_member<&ServerSnapshot::db_size_in_use_bytes>},
    {"etcd_debugging_mvcc_current_revision", "Revision of the newest write in this member's store.", false,
     read_member<&ServerSnapshot::current_revision>},
    {"etcd_debugging_mvcc_compact_revision", "History before this revision is compacted.", false,
     read_member<&ServerSnapshot::compact_revision>},
    {"etcd_debugging_mvcc_keys_total", "Keys that exist now.", false, read_member<&ServerSnapshot::keys>},
    {"whitewater_history_unattended", "1 if the history makes up most of a large store, and nobody compacts it.", false,
     read_member<&ServerSnapshot::is_history_unattended>},
    {"etcd_debugging_mvcc_total_put_size_in_bytes",
     "Bytes of the keys and values of all puts that this member has applied.", false,
     read_member<&ServerSnapshot::put_bytes>},
    {"etcd_mvcc_put_total", "Puts that this member has applied.", true, read_member<&ServerSnapshot::puts>},
    {"etcd_mvcc_delete_total", "Keys that this member has deleted.", true, read_member<&ServerSnapshot::deletes>},
    {"etcd_mvcc_range_total", "Reads of a key or a range that this member has served.", true,
     read_member<&ServerSnapshot::ranges>},
    {"etcd_mvcc_txn_total", "Transactions that this member has run.", true, read_member<&ServerSnapshot::txns>},
    {"etcd_debugging_mvcc_watch_stream_total", "Open streams that carry watches.", false,
     read_member<&ServerSnapshot::watch_streams>},
    {"etcd_debugging_mvcc_watcher_total", "Open watches.", false, read_member<&ServerSnapshot::watches>},
    {"etcd_debugging_mvcc_slow_watcher_total", "Watches that are catching up on earlier revisions.", false,
     read_member<&ServerSnapshot::watches_behind>},
    {"etcd_debugging_mvcc_events_total", "Events that this member has given to watches.", true,
     read_member<&ServerSnapshot::watch_events>},
    {"etcd_debugging_lease_granted_total", "Grants of leases that this member has applied.", true,
     read_member<&ServerSnapshot::leases_granted>},
    {"etcd_debugging_lease_revoked_total", "Ends of leases that this member has applied, expiries included.", true,
     read_member<&ServerSnapshot::leases_revoked>},
    {"etcd_debugging_lease_renewed_total", "Renewals of leases that this member has applied while it led.", true,
     read_member<&ServerSnapshot::leases_renewed>},
    {"etcd_debugging_server_lease_expired_total", "Leases that have run out while this member led.", true,
     read_member<&ServerSnapshot::leases_expired>},
    {"etcd_disk_wal_write_bytes_total", "Bytes that this member has written to its log.", false,
     read_member<&ServerSnapshot::log_bytes_written>},
    {"os_fd_used", "Files and sockets that this process has open.", false, read_member<&ServerSnapshot::open_fds>},
    {"os_fd_limit", "Files and sockets that this process may have open.", false, read_member<&ServerSnapshot::max_fds>},
    {"process_cpu_seconds_total", "Seconds of CPU that this process has used, in the kernel too.", true,
     read_member<&ServerSnapshot::cpu_seconds>},
    {"process_resident_memory_bytes", "Bytes of this process that are in physical memory.", false,
     read_member<&ServerSnapshot::resident_bytes>},
    {"process_virtual_memory_bytes", "Bytes of address space that this process has mapped.", false,
     read_member<&ServerSnapshot::virtual_bytes>},
    {"process_open_fds", "Files and sockets that this process has open.", false,
     read_member<&ServerSnapshot::open_fds>},
    {"process_max_fds", "Files and sockets that this process may have open.", false,
     read_member<&ServerSnapshot::max_fds>},
    {"process_start_time_seconds", "When this process began, in seconds since 1970.", false,
     read_member<&ServerSnapshot::start_time_seconds>},
    {"whitewater_raft_term", "The current Raft term of this member.", false, read_member<&ServerSnapshot::term>},
    {"whitewater_log_batches_total", "Batches written to the log, each with one durable write.", true,
     read_member<&ServerSnapshot::log_batches>},
    {"whitewater_log_entries_total", "Entries written to the log.", true, read_member<&ServerSnapshot::log_entries>},
    {"whitewater_log_segments_used", "Segments of the log that hold entries which cannot be released yet.", false,
     read_member<&ServerSnapshot::log_segments_used>},
    {"whitewater_log_segments_limit",
     "Segments that the log may have by its budget and the volume; when all are used, writes are refused.", false,
     read_member<&ServerSnapshot::log_segments_max>},
    {"whitewater_connections_opened_total", "Client connections accepted.", true,
     read_member<&ServerSnapshot::connections_opened>},
    {"whitewater_connections_refused_total", "Connections over the limit, closed at once.", true,
     read_member<&ServerSnapshot::connections_refused>},
    {"whitewater_connections", "Open client connections.", false, read_member<&ServerSnapshot::connections>},
    {"whitewater_connections_timed_out_total", "Client connections ended by a time limit.", true,
     read_member<&ServerSnapshot::connections_timed_out>},
    {"whitewater_connections_silent_total", "Connections closed because they sent too little to tell their protocol.",
     true, read_member<&ServerSnapshot::connections_silent>},
    {"whitewater_accept_errors_total", "Times that the system refused to accept a connection.", true,
     read_member<&ServerSnapshot::accept_errors>},
    {"whitewater_http_bad_requests_total", "Requests refused because they are no valid HTTP or over a limit.", true,
     read_member<&ServerSnapshot::http_bad_requests>},
    {"whitewater_peer_bad_frames_total", "Connections of peers ended because a frame could not be read.", true,
     read_member<&ServerSnapshot::peer_bad_frames>},
    {"whitewater_peer_misrouted_messages_total",
     "Messages dropped because they name another sender or receiver than their connection.", true,
     read_member<&ServerSnapshot::peer_misrouted_messages>},
    {"whitewater_peer_evicted_strangers_total",
     "Connections of peers closed before the handshake, to make room for newer ones.", true,
     read_member<&ServerSnapshot::peer_evicted_strangers>},
    {"etcd_network_client_grpc_sent_bytes_total", "Bytes that this member has written to its clients' connections.",
     true, read_member<&ServerSnapshot::client_sent_bytes>},
    {"etcd_network_client_grpc_received_bytes_total", "Bytes that this member has read from its clients' connections.",
     true, read_member<&ServerSnapshot::client_received_bytes>},
    {"whitewater_snapshots_sent_total", "Snapshots that this leader brought to a follower.", true,
     read_member<&ServerSnapshot::snapshots_sent>},
    {"whitewater_snapshots_failed_total", "Attempts to bring a snapshot to a follower that ended early.", true,
     read_member<&ServerSnapshot::snapshots_failed>},
    {"whitewater_members_not_catching_up",
     "Members to which this leader sends one snapshot after another, because the log moves on faster than they follow.",
     false, read_member<&ServerSnapshot::outrun_members>},
    {"whitewater_snapshots_installed_total", "Snapshots that this member installed.", true,
     read_member<&ServerSnapshot::snapshots_installed>},
    {"whitewater_snapshot_sent_bytes_total", "Bytes of snapshots sent, before compression, repeated parts included.",
     true, read_member<&ServerSnapshot::snapshot_sent_bytes>},
    {"whitewater_snapshot_received_bytes_total", "Bytes of snapshots received.", true,
     read_member<&ServerSnapshot::snapshot_received_bytes>},
    {"whitewater_discovery_stale_seconds", "Time since discovery had its last good answer.", false,
     read_member<&ServerSnapshot::discovery_stale_seconds>},
    {"whitewater_bootstrap_expect_inferred", "1 if the number of founders was not stated where one was needed.", false,
     read_member<&ServerSnapshot::is_expect_inferred>},
    {"whitewater_data_volatile", "1 if the data directory is gone with the pod: there is no volume.", false,
     read_member<&ServerSnapshot::is_data_volatile>},
    {"whitewater_config_invalid", "1 if the options file has changed so that the next start of this member fails.",
     false, read_member<&ServerSnapshot::is_config_invalid>},
    {"whitewater_repairs_total", "Repairs that made this member whole again.", true,
     read_damage<&repair::Report::repairs_total>},
    {"whitewater_repairs_in_a_day", "Repairs within the last 24 hours; repairs_per_day_max limits them.", false,
     read_damage<&repair::Report::repairs_in_a_day>},
    {"whitewater_repair_copied_bytes", "Bytes that the repair under way has copied from other members.", false,
     read_damage<&repair::Report::copied_bytes>},
    {"whitewater_scrub_age_seconds", "Time since the last whole scrub ended, or else since the first one began.", false,
     read_pass<&repair::Report::scrub, &repair::PassReport::age_seconds>},
    {"whitewater_scrub_read_bytes_total", "Bytes that the scrub has read from the disk.", true,
     read_pass<&repair::Report::scrub, &repair::PassReport::read_bytes_total>},
    {"whitewater_comparison_age_seconds",
     "Time since the last whole comparison with other members ended, or else since the first one began.", false,
     read_pass<&repair::Report::comparison, &repair::PassReport::age_seconds>},
    {"whitewater_comparison_read_bytes_total", "Bytes of records that the comparison has read.", true,
     read_pass<&repair::Report::comparison, &repair::PassReport::read_bytes_total>},
};

void add_sickness_family(Registry& registry, const std::shared_ptr<ServerSnapshot>& snapshot) {
  for (const base::SymptomRow& row : std::span(base::symptoms).subspan(1)) {
    registry.gauge_callback("whitewater_sick", "1 for the symptom of a sick member; all are 0 while it is well.",
                            [snapshot, &row] { return snapshot->symptom == row.symptom ? 1.0 : 0.0; },
                            {{"symptom", std::string(row.name)}});
  }
}

void add_damage_families(Registry& registry, const std::shared_ptr<ServerSnapshot>& snapshot) {
  using enum repair::Condition;
  for (const repair::Condition state : {mending, stuck, disputed, worn, left_alone}) {
    registry.gauge_callback("whitewater_damage_state",
                            "1 for the state of a damaged member; all are 0 while it is whole.",
                            [snapshot, state] { return snapshot->damage.condition == state ? 1.0 : 0.0; },
                            {{"state", std::string(describe(state))}});
  }
  for (std::size_t part = 0; part < repair::part_count; ++part) {
    registry.counter_callback("whitewater_damage_found_total", "Times that this member has found damage in its data.",
                              [snapshot, part] { return static_cast<double>(snapshot->damage.found_total[part]); },
                              {{"part", std::string(describe(static_cast<repair::Part>(part)))}});
  }
}

constexpr std::string_view started_help = "Calls that have arrived at this member.";
constexpr std::string_view handled_help = "Calls that have ended, by their code.";

// Returns the bucket bounds that etcd uses for disk latencies. They must match, because etcd's dashboards compute
// quantiles from them.
const Buckets& disk_buckets_seconds() {
  static const Buckets buckets = exponential_buckets(0.001, 2, 14);
  return buckets;
}
const Buckets& round_trip_buckets_seconds() {
  static const Buckets buckets = exponential_buckets(0.0001, 2, 16);
  return buckets;
}

// An apply that takes longer than this counts as slow. etcd warns at the same threshold.
constexpr base::Duration slow_apply_min = base::milliseconds(100);

const Buckets& handling_buckets_seconds() {
  static const Buckets buckets{0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10};
  return buckets;
}

Labels labels_of(const api::Method& method) {
  const std::size_t slash = method.name.rfind('/');
  return {{"grpc_type", method.takes_stream   ? "bidi_stream"
                        : method.gives_stream ? "server_stream"
                                              : "unary"},
          {"grpc_service", method.name.substr(1, slash - 1)},
          {"grpc_method", method.name.substr(slash + 1)}};
}

bool waits_for_turn(const api::Method& method) {
  return method.name == "/v3lockpb.Lock/Lock" || method.name == "/v3electionpb.Election/Campaign";
}

CallKind kind_of(const api::Method& method) {
  if (method.name.starts_with("/etcdserverpb.KV/Range")) return &CallCounts::reads;
  const bool is_write = method.name.starts_with("/etcdserverpb.KV/") && !method.name.ends_with("/Compact");
  return is_write ? &CallCounts::writes : &CallCounts::others;
}

}  // namespace

std::string_view describe(Stage stage) {
  switch (stage) {
    case Stage::accept:
      return "accept";
    case Stage::queue:
      return "queue";
    case Stage::log_write:
      return "log_write";
    case Stage::replicate:
      return "replicate";
    case Stage::commit:
      return "commit";
    case Stage::apply:
      return "apply";
    case Stage::reply:
      return "reply";
  }
  return "unknown";
}

ServerMetrics::ServerMetrics(Registry& registry, const ServerFacts& facts, std::function<ServerSnapshot()> read)
    : log_sync(registry.histogram("etcd_disk_wal_fsync_duration_seconds", "Time until a write of the log is durable.",
                                  disk_buckets_seconds())),
      backend_commit(registry.histogram("etcd_disk_backend_commit_duration_seconds",
                                        "Time to write a group of applied entries to the store.",
                                        disk_buckets_seconds())),
      batch_entries(registry.histogram("whitewater_log_batch_entries", "Entries in one batch of the log.",
                                       exponential_buckets(1, 2, 11))),
      health_success(registry.counter("etcd_server_health_success", "Requests to /health that passed.")),
      health_failures(registry.counter("etcd_server_health_failures", "Requests to /health that failed.")),
      registry_(registry),
      log_write_(registry.histogram("whitewater_log_write_duration_seconds",
                                    "From handing a batch to the log to its being durable.",
                                    latency_buckets_seconds())),
      apply_(registry.histogram("whitewater_apply_duration_seconds", "From the commit of a write until it is applied.",
                                latency_buckets_seconds())),
      slow_apply_(registry.counter("etcd_server_slow_apply_total",
                                   "Writes that took over 100 ms from their commit until they were applied.")),
      requests_refused_(
          registry.counter("whitewater_requests_refused_total",
                           "Requests and watches refused for want of memory, space or room in a queue.")) {
  for (std::size_t i = 0; i < stage_count; ++i) {
    stages_[i] = &registry.histogram("whitewater_request_stage_duration_seconds",
                                     "Time that a write spent in one stage on this member.", latency_buckets_seconds(),
                                     {{"stage", std::string(describe(static_cast<Stage>(i)))}});
  }
  registry.gauge("etcd_server_id", "Constant 1; the label is this member's id.", {{"server_id", facts.member_id_hex}})
      .set(1);
  registry
      .gauge("etcd_server_version", "Constant 1; the label is the version of etcd whose API this member serves.",
             {{"server_version", std::string(api::emulated_etcd_version)}})
      .set(1);
  registry
      .gauge("etcd_cluster_version", "Constant 1; the label is that version's first two numbers.",
             {{"cluster_version", std::string(api::emulated_cluster_version.substr(0, 3))}})
      .set(1);
  registry
      .gauge("whitewater_build_info", "Constant 1; what runs here is in the labels.",
             {{"version", facts.whitewater_version}, {"reactor", facts.reactor}, {"log_strategy", facts.log_strategy}})
      .set(1);
  registry
      .gauge("whitewater_io_backend", "Constant 1; what the event loop runs on, and why.",
             {{"backend", facts.reactor}, {"reason", facts.reactor_reason}})
      .set(1);
  // The callbacks share ownership of the snapshot, because the registry may run them after this object is destroyed.
  auto snapshot = std::make_shared<ServerSnapshot>();
  registry.on_scrape([snapshot, read = std::move(read), &refused = requests_refused_] {
    const std::uint64_t before = std::exchange(*snapshot, read()).refused_beside_calls;
    refused.add(static_cast<double>(snapshot->refused_beside_calls - before));
  });
  for (const SnapshotRow& row : snapshot_rows) {
    auto value = [snapshot, from = row.read] { return from(*snapshot); };
    if (row.is_counter) {
      registry.counter_callback(row.name, row.help, std::move(value));
    } else {
      registry.gauge_callback(row.name, row.help, std::move(value));
    }
  }
  add_damage_families(registry, snapshot);
  add_sickness_family(registry, snapshot);
}

MethodMetrics& ServerMetrics::of(const api::Method& method) {
  MethodMetrics& made = methods_[method.index];
  if (made.started != nullptr) return made;
  made.kind = kind_of(method);
  Labels labels = labels_of(method);
  made.started = &registry_.counter("grpc_server_started_total", started_help, labels);
  // Create the counter of handled calls right away. etcd's dashboard computes open streams as started minus handled
  // calls, and shows nothing while either series is missing.
  handled(method, api::GrpcCode::ok);
  // Streams, Lock and Campaign are left out of this histogram. etcd's alert on slow requests reads it, and waiting for
  // a lock or an election does not mean that the server is slow.
  if (!method.gives_stream && !waits_for_turn(method)) {
    made.handling = &registry_.histogram("grpc_server_handling_seconds", "Time that the server took for a unary call.",
                                         handling_buckets_seconds(), labels);
  }
  labels.erase(labels.begin());
  made.duration = &registry_.histogram("whitewater_request_duration_seconds",
                                       "The time from when a request is parsed until its response is ready.",
                                       latency_buckets_seconds(), std::move(labels));
  return made;
}

void ServerMetrics::on_started(const api::Method& method) {
  const MethodMetrics& found = of(method);
  found.started->add();
  activity_.on_call(found.kind);
}

void ServerMetrics::take_sample(base::Instant now) {
  std::vector<const Histogram*> latencies(stages_.begin(), stages_.end());
  latencies.push_back(&write_total_);
  activity_.take_sample(now, latencies);
}

Counter& ServerMetrics::handled(const api::Method& method, api::GrpcCode code) {
  Counter*& counter = of(method).handled[static_cast<std::size_t>(code)];
  if (counter == nullptr) {
    Labels labels = labels_of(method);
    labels.emplace_back("grpc_code", std::string(describe(code)));
    counter = &registry_.counter("grpc_server_handled_total", handled_help, std::move(labels));
  }
  return *counter;
}

void ServerMetrics::on_handled(const api::Method& method, api::GrpcCode code) {
  handled(method, code).add();
  if (code == api::GrpcCode::resource_exhausted) requests_refused_.add();
  // An error on a stream does not count as a failure, because clients normally end a stream by cancelling it.
  if (code != api::GrpcCode::ok && !method.gives_stream) activity_.on_failure();
}

void ServerMetrics::on_answered(const api::Method& method, base::Duration duration) {
  const MethodMetrics& found = of(method);
  found.duration->record_ns(duration.count());
  if (found.kind == &CallCounts::writes) write_total_.record_ns(duration.count());
  if (found.handling != nullptr) found.handling->record_ns(duration.count());
}

void ServerMetrics::on_applied(base::Duration duration) {
  apply_.record_ns(duration.count());
  if (duration > slow_apply_min) slow_apply_.add();
}

void ServerMetrics::on_log_written(base::Duration duration) {
  log_sync.record_ns(duration.count());
  log_write_.record_ns(duration.count());
}

Counter& ServerMetrics::peer_sent_bytes(std::string_view to) {
  return registry_.counter("etcd_network_peer_sent_bytes_total", "Bytes that this member has sent to another one.",
                           {{"To", std::string(to)}});
}
Counter& ServerMetrics::peer_received_bytes(std::string_view from) {
  return registry_.counter("etcd_network_peer_received_bytes_total", "Bytes that this member has got from another one.",
                           {{"From", std::string(from)}});
}
Counter& ServerMetrics::peer_sent_failures(std::string_view to) {
  return registry_.counter("etcd_network_peer_sent_failures_total",
                           "Messages for another member that were dropped before they were sent.",
                           {{"To", std::string(to)}});
}
Histogram& ServerMetrics::peer_round_trip(std::string_view to) {
  return registry_.histogram("etcd_network_peer_round_trip_time_seconds",
                             "Time from a ping to another member until its answer.", round_trip_buckets_seconds(),
                             {{"To", std::string(to)}});
}

}  // namespace whitewater::status
