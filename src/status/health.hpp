// The HTTP health probes: etcd's /health, and /livez, /readyz, /startupz, /healthz (see etcd's v3 API) and /.
//
// parse_probe() parses the request and returns what the server must do before it can respond (ProbeNeed).
// answer_probe() builds the response from a HealthInput, which is a snapshot of the member's state. Liveness depends
// only on this process. Readiness needs a round trip to a quorum only if the request asks for one. The functions use no
// clock and no I/O, and may run on any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "api/http_answer.hpp"
#include "status/availability.hpp"

namespace whitewater::status {

// The liveness probe fails if the event loop has not run for longer than this.
inline constexpr std::int64_t event_loop_gap_ms_max = 10'000;
// A follower's liveness probe fails if a log write hangs for longer than this, so that the follower is restarted.
inline constexpr std::int64_t disk_stall_ms_max = 60'000;
// A member is not ready if a committed entry has been waiting to be applied for longer than this.
inline constexpr std::int64_t applied_lag_ms_max = 5'000;
inline constexpr std::string_view waits_for_auth_text = "authentication is being enabled";
inline constexpr std::string_view standby_loading_text =
    "this standby has not loaded its source yet; see `whitewater standby status`";

inline constexpr std::string_view diverged_text =
    "this member holds another history than the other members, and takes no clients";

enum class StartupPhase : std::uint8_t {
  reading_metadata,  // The member reads its identity from the data directory.
  replaying_log,  // The member replays its log, which may take minutes. HealthInput::phase_text reports the progress.
  opening_store,
  binding_listener,
  // The member is bootstrapping or joining a cluster. The kubelet's startup probe passes from this phase on.
  waiting_for_peers,
  serving,
};

enum class Standing : std::uint8_t {
  none,  // The member is not in the Raft configuration: it has not been added yet, or it has been removed.
  learner,
  voter,
};

struct HealthInput {
  StartupPhase phase = StartupPhase::reading_metadata;
  // A human-readable description of the progress of `phase`, or empty if there is nothing to report.
  std::string phase_text;
  Standing member = Standing::none;
  // True if the member is meant to stay a learner. It then counts as ready without being promoted.
  bool is_learner_by_intent = false;
  bool is_leader = false;
  bool is_leader_known = false;
  bool is_draining = false;
  ServingState serving;
  std::int64_t applied_lag_ms = 0;  // How far the store lags behind the cluster. See CatchUp::recent_lag().
  // The applied index and the commit index. They are used only to show the progress in the "catching up" message.
  std::uint64_t applied_index = 0;
  std::uint64_t committed_index = 0;
  // The time since the event loop last ran its periodic tick. A large value means that the loop was stalled.
  std::int64_t event_loop_gap_ms = 0;
  // The age of the oldest log write that has not completed, or 0 if no write is late.
  std::int64_t disk_stalled_ms = 0;
  std::int64_t disk_stall_limit_ms = 5'000;
  // Why another cluster takes precedence over this one. It is set if `serving.is_outranked` is true.
  std::string outranked;
  // Why this standby has no current data. It is set if `serving.is_stale` is true, and never contains a key.
  std::string staleness;
  // Why the member is too overloaded to serve even a small request of a new client, or empty if it is not overloaded.
  std::string overload;
  // Why there is no room for writes, or empty if there is room. While it is set, the member refuses writes but still
  // serves reads, as under etcd's NOSPACE alarm.
  std::string space_error;
  std::string space_step;  // What the operator should do about `space_error`.
  std::string fatal;       // An error that will make this process exit at its next write, or empty if there is none.
  // The error of a local read that has failed for a reason other than damaged data, or empty if reads work.
  std::string store_error;
  // A description of what is damaged and where, or empty if nothing is damaged. It corresponds to etcd's CORRUPT alarm.
  // Anyone may read it, so it never contains a key. Damage never fails the liveness probe, because a restart would only
  // interrupt the repair.
  std::string damage;
  // True if the option initial_check is set, and the first comparison of this member's store with its peers' has not
  // finished.
  bool awaits_initial_check = false;
  // The outcome of the read or write that the probe's ProbeNeed asked for. It is an empty string on success, the error
  // text on failure, and nullopt if the operation was not run.
  std::optional<std::string> proof_error;
};

// The operation that the server must run before it calls answer_probe(). The server stores the outcome in
// HealthInput::proof_error, as the text of etcd's error.
enum class ProbeNeed : std::uint8_t {
  nothing,
  linearizable_read,  // The server runs one ReadIndex round, as it would for a range request with limit 1.
  commit,             // The server commits a no-op through the log: a delete of a key that cannot exist.
};

// The probe endpoints. `root` is the path "/", which load balancers request by default. It runs the readiness checks,
// and words its response for a person who opens it in a browser.
enum class ProbeKind : std::uint8_t { health, livez, readyz, startupz, healthz, root };

struct Probe {
  ProbeKind kind = ProbeKind::livez;
  // The operation that the server must run for this probe. /livez and /startupz need none, and neither does /readyz
  // without ?mode=write.
  ProbeNeed need = ProbeNeed::nothing;
  bool is_verbose = false;
  // True for /health?serializable=true, which needs no leader and checks only local reads.
  bool is_serializable = false;
  std::string only;  // The single check that a sub-path such as /readyz/disk selects, or empty to run all checks.
  // The names of the checks to skip. For /health, they are the names of the alarms to ignore.
  std::vector<std::string> excluded;
};

// Parses a probe request. It accepts GET and HEAD, and OPTIONS for "/" only. Returns nullopt if the path is not a
// probe's, or for OPTIONS on any other path; the caller then routes the request to the API. Returns an HttpAnswer with
// 404 for an unknown sub-path, or with 405 for a wrong method.
[[nodiscard]] std::optional<std::variant<Probe, api::HttpAnswer>> parse_probe(std::string_view method,
                                                                              std::string_view target);
[[nodiscard]] api::HttpAnswer answer_probe(const Probe& probe, const HealthInput& input);

struct CheckResult {
  std::string_view name;
  std::string error;                   // Why the check failed, or empty if it passed.
  Obstacle obstacle = Obstacle::none;  // The obstacle that made a readiness check fail.
};
// Runs all checks of a probe, with none excluded, and returns their results in the order of the probe's output. Callers
// use the results, for example, to log why the member is not ready.
[[nodiscard]] std::vector<CheckResult> run_checks(ProbeKind kind, const HealthInput& input);
// Returns the message that the probes show for `obstacle`, or an empty string if the obstacle does not apply.
[[nodiscard]] std::string report_of(Obstacle obstacle, const HealthInput& input);
// Returns true if clients should avoid this member for a reason that etcd has no alarm for. That is so if the member is
// draining or overloaded, if its log conflicts with the other members' logs, or if it belongs to a duplicate cluster
// that must be discarded.
[[nodiscard]] bool sends_clients_away(const HealthInput& input);
// Returns true if this member's cluster is a standby that is still loading data from its source cluster. Returns false
// until the member has caught up with its leader, because its view of the load may be out of date.
[[nodiscard]] inline bool is_known_to_load(const HealthInput& in) {
  return in.serving.is_loading && in.serving.has_caught_up;
}
// Returns true if /readyz would pass.
[[nodiscard]] bool is_ready(const HealthInput& input);

[[nodiscard]] std::string_view describe(StartupPhase phase);

}  // namespace whitewater::status
