// Probes: /health as etcd has it, /livez, /readyz, /startupz, /healthz (etcd's v3 API) and /.
// parse_probe reads the request and says what the server must do first (ProbeNeed); answer_probe turns a HealthInput, a
// snapshot of the member's state, into the answer. Pure: no clock, no I/O, any thread. Liveness never looks past this
// process, readiness never needs a quorum round unless it was asked for one.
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

inline constexpr std::int64_t event_loop_gap_ms_max = 10'000;  // a loop that did not turn for longer is dead
inline constexpr std::int64_t disk_stall_ms_max = 60'000;      // then a follower is better off restarted
inline constexpr std::int64_t applied_lag_ms_max = 5'000;      // a member that is further behind is not ready
inline constexpr std::string_view waits_for_auth_text = "authentication is being enabled";
inline constexpr std::string_view standby_loading_text =
    "this standby has not loaded its source yet; see `whitewater standby status`";

inline constexpr std::string_view diverged_text =
    "this member holds another history than the other members, and takes no clients";

enum class StartupPhase : std::uint8_t {
  reading_metadata,  // the data directory's identity
  replaying_log,     // may take minutes; phase_text reports the progress
  opening_store,
  binding_listener,
  waiting_for_peers,  // in bootstrap or joining: started, as far as the kubelet is concerned
  serving,
};

enum class Standing : std::uint8_t {
  none,  // not (yet, or any more) part of a configuration
  learner,
  voter,
};

struct HealthInput {
  StartupPhase phase = StartupPhase::reading_metadata;
  std::string phase_text;  // progress in words, for people; empty when there is nothing to say
  Standing member = Standing::none;
  bool is_learner_by_intent = false;  // configured to stay a learner: ready as one
  bool is_leader = false;
  bool is_leader_known = false;
  bool is_draining = false;
  ServingState serving;
  std::int64_t applied_lag_ms = 0;  // age of the oldest entry that is known to be committed and is not applied
  std::uint64_t applied_index = 0;  // for the text
  std::uint64_t committed_index = 0;
  std::int64_t event_loop_gap_ms = 0;  // since the loop's previous turn, measured before this probe woke it
  std::int64_t disk_stalled_ms = 0;    // age of the oldest log write that has not returned; 0: none is late
  std::int64_t disk_stall_limit_ms = 5'000;
  std::string outranked;  // why serving.is_outranked
  std::string staleness;  // why serving.is_stale; it names no key
  std::string overload;   // why not even a small request of a new client is served; empty: it is
  // Why there is no room for writes. They are refused while reads go on (etcd's alarm NOSPACE). Empty: there is room.
  std::string space_error;
  std::string space_step;   // what cures it
  std::string fatal;        // the error that will end this process at its next write; empty: none
  std::string store_error;  // a local read fails for another cause than damage; empty: it works
  // What is damaged and where (etcd's alarm CORRUPT); empty: nothing. Everybody may read it, so it names no key. Damage
  // never fails liveness: a restart would only interrupt the repair.
  std::string damage;
  bool awaits_initial_check = false;  // the option of that name is set, and the first comparison has not ended
  // The outcome of what ProbeNeed asked for; not set: it was not done. Empty text: it worked.
  std::optional<std::string> proof_error;
};

// What the server does before answer_probe; it puts the outcome in proof_error, as text of etcd's error.
enum class ProbeNeed : std::uint8_t {
  nothing,
  linearizable_read,  // one ReadIndex round, as for a range with limit 1
  commit,             // a command that changes nothing, through the log: a delete of a key that cannot exist
};

// `root` is "/", which load balancers ask unless another path is configured. It answers as readiness does, in words for
// people who open it.
enum class ProbeKind : std::uint8_t { health, livez, readyz, startupz, healthz, root };

struct Probe {
  ProbeKind kind = ProbeKind::livez;
  ProbeNeed need = ProbeNeed::nothing;  // not for /livez, /startupz and /readyz without ?mode=write
  bool is_verbose = false;
  bool is_serializable = false;       // /health only: no leader needed, local read
  std::string only;                   // the check of a sub-path such as /readyz/disk; empty: all
  std::vector<std::string> excluded;  // checks, for /health alarms
};

// Takes GET and HEAD, and OPTIONS of "/". Empty: the path is not a probe's, or OPTIONS of another path; parse_call
// answers both. An HttpAnswer: 404 for an unknown sub-path, or 405.
[[nodiscard]] std::optional<std::variant<Probe, api::HttpAnswer>> parse_probe(std::string_view method,
                                                                              std::string_view target);
[[nodiscard]] api::HttpAnswer answer_probe(const Probe& probe, const HealthInput& input);

struct CheckResult {
  std::string_view name;
  std::string error;                   // Empty if the check has passed.
  Obstacle obstacle = Obstacle::none;  // Why a check of readiness has failed.
};
// The checks behind a probe in the order of its output; without exclusions. For log lines ("why not ready") and
// metrics.
[[nodiscard]] std::vector<CheckResult> run_checks(ProbeKind kind, const HealthInput& input);
// What the probes say about this obstacle; empty if it does not apply.
[[nodiscard]] std::string report_of(Obstacle obstacle, const HealthInput& input);
// The member takes no clients for a reason that etcd has no alarm for.
[[nodiscard]] bool sends_clients_away(const HealthInput& input);
// A member that has not caught up cannot tell whether its cluster is a standby.
[[nodiscard]] inline bool is_known_to_load(const HealthInput& in) {
  return in.serving.is_loading && in.serving.has_caught_up;
}
// Whether /readyz passes.
[[nodiscard]] bool is_ready(const HealthInput& input);

[[nodiscard]] std::string_view describe(StartupPhase phase);

}  // namespace whitewater::status
