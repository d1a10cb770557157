// The metrics of a member by name: etcd's families where their meaning is kept (etcd's v3 API: the dashboard and alert
// set), the others under "whitewater_". Owned by the server and made once; the handles are plain references for the hot
// path. Used on the replica's thread.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "api/descriptors.hpp"
#include "api/errors.hpp"
#include "base/symptom.hpp"
#include "base/time.hpp"
#include "repair/report.hpp"
#include "status/activity.hpp"
#include "status/metrics.hpp"
#include "status/stage.hpp"

namespace whitewater::status {

// One RPC method, called by gRPC or by the gateway (etcd counts the gateway's calls as gRPC calls too).
struct MethodMetrics {
  Counter* started = nullptr;
  CallKind kind = &CallCounts::others;
  std::array<Counter*, api::grpc_code_count> handled{};  // by api::GrpcCode; made at the first use of each
  Histogram* duration = nullptr;
  Histogram* handling = nullptr;  // the same in etcd's family; null for a stream
};

// What the server reads at each scrape. Filled by one callback so that every family shows the same moment.
struct ServerSnapshot {
  bool has_leader = false;
  bool is_leader = false;
  bool is_learner = false;
  std::uint64_t leader_changes = 0;
  std::uint64_t event_loop_stalls = 0;
  std::uint64_t disk_stalls = 0;
  base::Symptom symptom = base::Symptom::none;
  std::uint64_t sick_hand_overs = 0;
  std::uint64_t proposals_committed = 0;  // the commit index, as in etcd
  std::uint64_t proposals_applied = 0;    // the applied index
  std::uint64_t proposals_pending = 0;
  std::uint64_t proposals_failed = 0;
  std::uint64_t read_indexes_failed = 0;
  std::uint64_t term = 0;
  std::uint64_t heartbeat_send_failures = 0;
  std::int64_t quota_bytes = 0;                 // of the store: the volume's size where none is set
  std::int64_t volume_bytes = 0;                // where the data is
  std::int64_t free_bytes = 0;                  // of the volume
  std::int64_t certificate_expires_unix_s = 0;  // of the TLS that clients use; 0: there is none
  std::int64_t peer_certificate_expires_unix_s = 0;
  bool has_peer_tls = false;
  bool are_peers_closed = false;
  bool has_auth = false;
  std::uint64_t auth_failures = 0;
  std::int64_t db_size_bytes = 0;
  std::int64_t db_size_in_use_bytes = 0;
  std::int64_t current_revision = 0;
  std::int64_t compact_revision = 0;
  std::uint64_t keys = 0;
  bool is_history_unattended = false;
  std::uint64_t leases_granted = 0;
  std::uint64_t leases_revoked = 0;
  std::uint64_t leases_renewed = 0;
  std::uint64_t leases_expired = 0;
  std::uint64_t puts = 0;
  std::uint64_t deletes = 0;
  std::uint64_t ranges = 0;
  std::uint64_t txns = 0;
  std::uint64_t put_bytes = 0;
  std::uint64_t watch_streams = 0;
  std::uint64_t watches = 0;
  std::uint64_t watches_behind = 0;
  std::uint64_t watch_events = 0;
  std::uint64_t log_bytes_written = 0;
  std::uint64_t log_batches = 0;
  std::uint64_t log_entries = 0;
  std::uint64_t log_segments_used = 0;
  std::uint64_t log_segments_max = 0;
  std::uint64_t connections_opened = 0;
  std::uint64_t connections_refused = 0;  // over the limit
  std::uint64_t connections = 0;          // open now
  std::uint64_t connections_timed_out = 0;
  std::uint64_t connections_silent = 0;
  std::uint64_t accept_errors = 0;
  std::uint64_t http_bad_requests = 0;
  std::uint64_t refused_beside_calls = 0;  // requests and watches that found no room, and have no code of a call
  std::uint64_t peer_bad_frames = 0;
  std::uint64_t peer_misrouted_messages = 0;
  std::uint64_t peer_evicted_strangers = 0;
  std::uint64_t client_sent_bytes = 0;
  std::uint64_t client_received_bytes = 0;
  std::uint64_t snapshots_sent = 0;
  std::uint64_t snapshots_failed = 0;
  std::uint64_t outrun_members = 0;
  std::uint64_t snapshots_installed = 0;
  std::uint64_t snapshot_sent_bytes = 0;
  std::uint64_t snapshot_received_bytes = 0;
  double discovery_stale_seconds = 0;  // since the last good answer
  bool is_expect_inferred = false;
  bool is_data_volatile = false;
  bool is_config_invalid = false;
  repair::Report damage;
  double cpu_seconds = 0;
  std::uint64_t resident_bytes = 0;
  std::uint64_t virtual_bytes = 0;
  std::uint64_t open_fds = 0;
  std::uint64_t max_fds = 0;
  double start_time_seconds = 0;  // Unix time
};

// Constant facts, shown as gauges of value 1.
struct ServerFacts {
  std::string member_id_hex;
  std::string whitewater_version;
  std::string reactor;
  std::string log_strategy;
  std::string reactor_reason;  // why this reactor is used
};

class ServerMetrics {
 public:
  // `read` is called once per scrape, on the thread that calls expose().
  ServerMetrics(Registry& registry, const ServerFacts& facts, std::function<ServerSnapshot()> read);

  // On every request: started first, handled with its outcome.
  void on_started(const api::Method& method);
  [[nodiscard]] CallKind call_kind(const api::Method& method) { return of(method).kind; }
  void on_handled(const api::Method& method, api::GrpcCode code);
  void on_answered(const api::Method& method, base::Duration duration);  // of a unary call, from accept to reply

  void on_applied(base::Duration duration);      // one batch of committed entries
  void on_log_written(base::Duration duration);  // one durable write

  Histogram& stage(Stage stage) { return *stages_[static_cast<std::size_t>(stage)]; }

  // For the cluster page. Once in each sample_interval.
  void take_sample(base::Instant now);
  [[nodiscard]] const Activity& activity() const { return activity_; }

  // Peers, by the id in hexadecimal; the references live as long as the registry.
  Counter& peer_sent_bytes(std::string_view to);
  Counter& peer_received_bytes(std::string_view from);
  Counter& peer_sent_failures(std::string_view to);
  Histogram& peer_round_trip(std::string_view to);

  // Handles of the hot path.
  Histogram& log_sync;        // etcd_disk_wal_fsync_duration_seconds: on_log_written in etcd's buckets
  Histogram& backend_commit;  // etcd_disk_backend_commit_duration_seconds: one write batch of the store
  Histogram& batch_entries;   // entries per log batch
  Counter& health_success;
  Counter& health_failures;

 private:
  MethodMetrics& of(const api::Method& method);
  Counter& handled(const api::Method& method, api::GrpcCode code);

  Registry& registry_;
  Histogram& log_write_;
  Histogram& apply_;
  Counter& slow_apply_;
  Counter& requests_refused_;
  std::vector<MethodMetrics> methods_{api::methods().size()};  // by api::Method::index
  std::array<Histogram*, stage_count> stages_{};
  Histogram write_total_{latency_buckets_seconds()};  // for the cluster page; /metrics has one for each method
  Activity activity_;
};

}  // namespace whitewater::status
