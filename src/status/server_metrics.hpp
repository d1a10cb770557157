// Defines the metrics that a member exports. A metric has etcd's name if it keeps etcd's meaning (see etcd's v3 API for
// the set that dashboards and alerts use), and the prefix "whitewater_" otherwise. The server creates one ServerMetrics
// and uses it on the replica's thread. The hot path updates metrics through plain references, without a lookup.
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

// The metrics of one API method. Like etcd, they count requests through the HTTP gateway as gRPC calls too.
struct MethodMetrics {
  Counter* started = nullptr;
  CallKind kind = &CallCounts::others;
  // The number of finished calls for each api::GrpcCode. Each counter is created on first use.
  std::array<Counter*, api::grpc_code_count> handled{};
  Histogram* duration = nullptr;
  // The same latency as `duration`, in etcd's histogram grpc_server_handling_seconds. It is null for streams, Lock and
  // Campaign.
  Histogram* handling = nullptr;
};

// The values that the server reads at each scrape. A single callback fills them in, so that all metrics describe the
// same moment.
struct ServerSnapshot {
  bool has_leader = false;
  bool is_leader = false;
  bool is_learner = false;
  std::uint64_t leader_changes = 0;
  std::uint64_t event_loop_stalls = 0;
  std::uint64_t disk_stalls = 0;
  base::Symptom symptom = base::Symptom::none;
  std::uint64_t sick_hand_overs = 0;
  std::uint64_t proposals_committed = 0;  // The commit index, which etcd exports under this name.
  std::uint64_t proposals_applied = 0;    // The applied index, which etcd exports under this name.
  std::uint64_t proposals_pending = 0;
  std::uint64_t proposals_failed = 0;
  std::uint64_t read_indexes_failed = 0;
  std::uint64_t term = 0;
  std::uint64_t heartbeat_send_failures = 0;
  std::int64_t quota_bytes = 0;   // The store's quota, or the size of the data volume if no quota is set.
  std::int64_t volume_bytes = 0;  // The size of the data volume.
  std::int64_t free_bytes = 0;    // The free space on the data volume.
  // The expiry time of the certificate that clients see, or 0 if there is no certificate.
  std::int64_t certificate_expires_unix_s = 0;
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
  // The number of connections that were refused because of the connection limit.
  std::uint64_t connections_refused = 0;
  std::uint64_t connections = 0;  // The number of client connections that are open now.
  std::uint64_t connections_timed_out = 0;
  std::uint64_t connections_silent = 0;
  std::uint64_t accept_errors = 0;
  std::uint64_t http_bad_requests = 0;
  // The number of requests and watches that were refused because of their size or a lack of memory. gRPC calls that
  // fail with RESOURCE_EXHAUSTED are not included, because on_handled() counts them separately.
  std::uint64_t refused_beside_calls = 0;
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
  double discovery_stale_seconds = 0;  // The time since the last successful discovery lookup.
  bool is_expect_inferred = false;
  bool is_data_volatile = false;
  bool is_config_invalid = false;
  repair::Report damage;
  double cpu_seconds = 0;
  std::uint64_t resident_bytes = 0;
  std::uint64_t virtual_bytes = 0;
  std::uint64_t open_fds = 0;
  std::uint64_t max_fds = 0;
  double start_time_seconds = 0;  // The Unix time at which the process started.
};

// Constant facts about the server. They are exported as labels of gauges whose value is always 1.
struct ServerFacts {
  std::string member_id_hex;
  std::string whitewater_version;
  std::string reactor;
  std::string log_strategy;
  std::string reactor_reason;  // Why this event loop backend (io_uring or epoll) was chosen.
};

class ServerMetrics {
 public:
  // `read` is called once per scrape, on the thread that calls expose().
  ServerMetrics(Registry& registry, const ServerFacts& facts, std::function<ServerSnapshot()> read);

  // Counts the start of a request. For every request, the server calls on_started() first, and on_handled() once the
  // outcome is known.
  void on_started(const api::Method& method);
  [[nodiscard]] CallKind call_kind(const api::Method& method) { return of(method).kind; }
  void on_handled(const api::Method& method, api::GrpcCode code);
  // Records the latency of a unary call, from the end of parsing to the response.
  void on_answered(const api::Method& method, base::Duration duration);

  // Records the time from the commit of one write until it was applied.
  void on_applied(base::Duration duration);
  // Records the duration of one durable write to the log.
  void on_log_written(base::Duration duration);

  Histogram& stage(Stage stage) { return *stages_[static_cast<std::size_t>(stage)]; }

  // Ends the current sample of the activity that the cluster's web page shows. The owner calls this once per
  // sample_interval.
  void take_sample(base::Instant now);
  [[nodiscard]] const Activity& activity() const { return activity_; }

  // These functions return the metrics of one peer, given its id in hexadecimal. The references stay valid as long as
  // the registry lives.
  Counter& peer_sent_bytes(std::string_view to);
  Counter& peer_received_bytes(std::string_view from);
  Counter& peer_sent_failures(std::string_view to);
  Histogram& peer_round_trip(std::string_view to);

  // The histogram etcd_disk_wal_fsync_duration_seconds. It holds the durations from on_log_written() in etcd's buckets.
  Histogram& log_sync;
  // The histogram etcd_disk_backend_commit_duration_seconds. It holds the duration of each write batch of the store.
  Histogram& backend_commit;
  Histogram& batch_entries;  // The number of entries in each batch that is written to the log.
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
  // The metrics of each API method, indexed by api::Method::index.
  std::vector<MethodMetrics> methods_{api::methods().size()};
  std::array<Histogram*, stage_count> stages_{};
  // The latency of all write requests together, for the cluster's web page. /metrics exports one histogram per method
  // instead.
  Histogram write_total_{latency_buckets_seconds()};
  Activity activity_;
};

}  // namespace whitewater::status
