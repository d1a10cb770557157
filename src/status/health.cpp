#include "status/health.hpp"

#include <algorithm>
#include <array>
#include <span>

#include "api/method.hpp"
#include "api/target.hpp"
#include "status/fields.hpp"

namespace whitewater::status {

void fields(Fields& io, CheckResult& result) {
  io("name", result.name);
  io("ok", result.error.empty());
  io.sparse("reason", result.error);
}

namespace {

using Text = std::string;
using CheckFunction = Text (*)(const HealthInput&);
constexpr std::size_t obstacles_per_check_max = 7;
// One named check of a probe. A check either calls `function`, or fails if the member is in one of the states in
// `obstacles`. Readiness checks must use `obstacles`, so that every reason for being unready is defined in
// availability.hpp.
struct Check {
  std::string_view name;
  CheckFunction function = nullptr;
  std::array<Obstacle, obstacles_per_check_max> obstacles{};

  [[nodiscard]] CheckResult result(const HealthInput& in) const {
    if (function != nullptr) return {name, function(in)};
    for (const Obstacle obstacle : obstacles) {
      if (Text text = report_of(obstacle, in); !text.empty()) return {name, std::move(text), obstacle};
    }
    return {name, {}};
  }
  [[nodiscard]] Text run(const HealthInput& in) const { return result(in).error; }
};

Text check_event_loop(const HealthInput& in) {
  if (in.event_loop_gap_ms <= event_loop_gap_ms_max) return {};
  return "the event loop did not turn for " + std::to_string(in.event_loop_gap_ms) + " ms";
}

Text late_write(const HealthInput& in, std::int64_t limit_ms) {
  if (in.disk_stalled_ms <= limit_ms) return {};
  return "a log write has not returned for " + std::to_string(in.disk_stalled_ms) + " ms";
}

// Fails the liveness probe of a follower whose log write hangs. A leader is exempt, because its own watchdog makes it
// transfer the leadership and step down, and killing it first would prevent that transfer.
Text check_disk_watchdog(const HealthInput& in) { return in.is_leader ? Text() : late_write(in, disk_stall_ms_max); }

Text check_fatal(const HealthInput& in) { return in.fatal; }
Text check_store_error(const HealthInput& in) { return in.store_error; }

Text starting(const HealthInput& in) {
  Text text(describe(in.phase));
  if (!in.phase_text.empty()) text += ": " + in.phase_text;
  return text;
}

Text catching_up(const HealthInput& in) {
  if (in.applied_index >= in.committed_index) {
    return in.is_leader_known ? "catching up: the leader has not told yet how far the cluster is"
                              : "catching up: only a leader can tell how far the cluster is";
  }
  return "catching up: " + std::to_string(in.applied_index) + " of " + std::to_string(in.committed_index) +
         " entries are applied";
}

Text corrupt_alarm(std::string_view cause) { return "alarm activated: CORRUPT: " + Text(cause); }

Text check_started(const HealthInput& in) {
  return in.phase >= StartupPhase::waiting_for_peers ? Text() : starting(in);
}

// Reports a lack of space for writes. This check is not part of readiness, because all members run out of space at
// about the same time. With no ready member left, clients could not even read.
Text check_space(const HealthInput& in) {
  return in.space_step.empty() ? in.space_error : in.space_error + ". Next: " + in.space_step;
}

Text check_proof(const HealthInput& in) { return in.proof_error ? *in.proof_error : Text("not done"); }

constexpr std::array livez_checks{Check{"serializable_read", check_store_error}, Check{"event_loop", check_event_loop},
                                  Check{"disk_watchdog", check_disk_watchdog}, Check{"fatal", check_fatal}};
constexpr std::array startupz_checks{Check{"started", check_started}, Check{"fatal", check_fatal}};
// Where etcd has an equivalent check, the name is the same as in etcd.
constexpr Check data_corruption_check{
    "data_corruption", nullptr, {Obstacle::damage_reported, Obstacle::disputed, Obstacle::read_only, Obstacle::fenced}};
constexpr Check serializable_read_check{
    "serializable_read", nullptr, {Obstacle::store_damaged, Obstacle::store_failed}};
constexpr Check non_learner_check{"non_learner", nullptr, {Obstacle::learner}};
constexpr Check serving_check{"serving",
                              nullptr,
                              {Obstacle::no_replica, Obstacle::outranked, Obstacle::diverged, Obstacle::stale_standby,
                               Obstacle::standby_loading, Obstacle::enabling_auth, Obstacle::overloaded}};
constexpr Check member_check{"member", nullptr, {Obstacle::not_member}};
constexpr Check leader_check{"leader", nullptr, {Obstacle::no_leader}};
constexpr Check applied_check{"applied", nullptr, {Obstacle::catching_up, Obstacle::behind}};
constexpr Check initial_check{"initial_check", nullptr, {Obstacle::unchecked}};
constexpr Check disk_check{"disk", nullptr, {Obstacle::disk_stalled}};
constexpr Check not_draining_check{"not_draining", nullptr, {Obstacle::draining}};

// The checks of /readyz. The checks that also exist in etcd are listed in the same order as there.
constexpr std::array readyz_checks{
    data_corruption_check, serializable_read_check, non_learner_check, serving_check, member_check,
    leader_check,          applied_check,           initial_check,     disk_check,    not_draining_check};
static_assert(std::ranges::all_of(readyz_checks, [](const Check& check) { return check.function == nullptr; }));
constexpr std::array healthz_checks{Check{"started", check_started},
                                    Check{"event_loop", check_event_loop},
                                    Check{"disk_watchdog", check_disk_watchdog},
                                    Check{"fatal", check_fatal},
                                    data_corruption_check,
                                    serializable_read_check,
                                    non_learner_check,
                                    serving_check,
                                    member_check,
                                    leader_check,
                                    applied_check,
                                    initial_check,
                                    disk_check,
                                    Check{"space", check_space},
                                    not_draining_check};
// These two checks need a quorum, so they run only on request: by sub-path or with ?mode=write. As part of the
// kubelet's probe, they would make every pod unready when the quorum is lost, and the Service would have no endpoints
// left.
constexpr Check linearizable_check{"linearizable_read", check_proof};
constexpr Check commit_check{"commit", check_proof};

std::span<const Check> checks_of(ProbeKind kind) {
  switch (kind) {
    case ProbeKind::livez:
      return livez_checks;
    case ProbeKind::startupz:
      return startupz_checks;
    case ProbeKind::readyz:
    case ProbeKind::root:
      return readyz_checks;
    case ProbeKind::healthz:
      return healthz_checks;
    case ProbeKind::health:
      break;
  }
  return {};
}

bool contains(const std::vector<std::string>& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

struct ProbePath {
  std::string_view path;
  ProbeKind kind;
};
constexpr std::array probe_paths{ProbePath{"/health", ProbeKind::health}, ProbePath{"/livez", ProbeKind::livez},
                                 ProbePath{"/readyz", ProbeKind::readyz}, ProbePath{"/startupz", ProbeKind::startupz},
                                 ProbePath{"/healthz", ProbeKind::healthz}};

api::HttpAnswer unknown_check() {
  api::HttpAnswer answer;
  answer.status = 404;
  answer.body = "404 page not found\n";
  answer.headers.push_back({"X-Content-Type-Options", "nosniff"});
  return answer;
}

void apply_query(Probe& probe, std::string_view query) {
  for (const auto& [name, value] : api::parse_query(query)) {
    // As in etcd, the value of the parameter `verbose` is ignored.
    if (name == "verbose") probe.is_verbose = true;
    if (name == "exclude") probe.excluded.push_back(value);
    if (name == "serializable" && value == "true") probe.is_serializable = probe.kind == ProbeKind::health;
    if (name == "mode" && value == "write" && probe.kind == ProbeKind::readyz) probe.need = ProbeNeed::commit;
  }
  if (probe.kind == ProbeKind::health && !probe.is_serializable) probe.need = ProbeNeed::linearizable_read;
  if (probe.only == linearizable_check.name) probe.need = ProbeNeed::linearizable_read;
  if (contains(probe.excluded, commit_check.name) && probe.need == ProbeNeed::commit) probe.need = ProbeNeed::nothing;
}

bool has_check(ProbeKind kind, std::string_view name) {
  const auto checks = checks_of(kind);
  if (kind == ProbeKind::readyz && name == linearizable_check.name) return true;
  return std::any_of(checks.begin(), checks.end(), [name](const Check& check) { return check.name == name; });
}

std::vector<CheckResult> run_probe(const Probe& probe, const HealthInput& input) {
  std::vector<CheckResult> results;
  const auto run = [&](const Check& check) {
    if (!probe.only.empty() && check.name != probe.only) return;
    if (contains(probe.excluded, check.name)) return;
    results.push_back(check.result(input));
  };
  for (const Check& check : checks_of(probe.kind)) run(check);
  if (probe.need == ProbeNeed::linearizable_read) run(linearizable_check);
  if (probe.need == ProbeNeed::commit) run(commit_check);
  return results;
}

constexpr std::string_view signpost =
    "\n"
    "Keys and values: POST /v3/kv/put, /v3/kv/range, /v3/kv/txn as with etcd's JSON gateway, or the command "
    "whitewater\n"
    "This member:     GET /readyz?verbose, /whitewater/doctor, /whitewater/members, /metrics\n";

api::HttpAnswer text_answer(const std::vector<CheckResult>& results, bool is_verbose) {
  api::HttpAnswer answer;
  std::string lines;
  for (const CheckResult& result : results) {
    if (result.error.empty()) {
      lines.append("[+]").append(result.name).append(" ok\n");
    } else {
      lines.append("[-]").append(result.name).append(" failed: ").append(result.error).append("\n");
      answer.status = 503;
    }
  }
  // A failed probe always lists its checks. A successful probe lists them only with ?verbose.
  if (answer.status == 200) {
    answer.body = is_verbose ? lines + "ok\n" : "ok\n";
  } else {
    answer.body = std::move(lines);
  }
  answer.headers.push_back({"X-Content-Type-Options", "nosniff"});
  return answer;
}

api::HttpAnswer root_answer(const std::vector<CheckResult>& results) {
  std::string problems;
  for (const CheckResult& result : results) {
    if (!result.error.empty()) problems.append("  ").append(result.name).append(": ").append(result.error).append("\n");
  }
  api::HttpAnswer answer;
  answer.status = problems.empty() ? 200 : 503;
  answer.body = problems.empty() ? "This member of a Whitewater cluster is ready.\n"
                                 : "This member of a Whitewater cluster is not ready:\n" + problems;
  answer.body += signpost;
  answer.headers.push_back({"X-Content-Type-Options", "nosniff"});
  return answer;
}

bool have_passed(const std::vector<CheckResult>& results) {
  return std::all_of(results.begin(), results.end(), [](const CheckResult& result) { return result.error.empty(); });
}

api::HttpAnswer healthz_answer(const std::vector<CheckResult>& results, const HealthInput& input) {
  api::HttpAnswer answer;
  const bool is_healthy = have_passed(results);
  answer.status = is_healthy ? 200 : 503;
  answer.content_type = api::content_type_json;
  answer.body = to_json([&](Fields& io) {
    io("status", std::string_view(is_healthy ? "ok" : "failed"));
    io("phase", describe(input.phase));
    io.sparse("phase_text", input.phase_text);
    io("checks", results);
  });
  answer.body += '\n';
  return answer;
}

// Returns the reason why this member refuses all client requests, or an empty string if it serves them.
Text refusal_of_clients(const HealthInput& input) {
  for (const Check* check : {&serializable_read_check, &serving_check, &not_draining_check}) {
    if (Text error = check->run(input); !error.empty()) return error;
  }
  // A member that has not caught up with its leader may refuse clients even though the checks above pass. For example,
  // auth may still have to be enabled. So also consult ServingState, which is what actually refuses requests.
  switch (input.serving.obstacle_to(calls::keys | Obstacle::enabling_auth)) {
    case Obstacle::none:
      return {};
    case Obstacle::enabling_auth:
      return Text(waits_for_auth_text);
    case Obstacle::standby_loading:
      return Text(standby_loading_text);
    default:
      return input.awaits_initial_check ? initial_check.run(input) : catching_up(input);
  }
}

// Returns the reason why /health fails, or an empty string if it passes. Like etcd, it checks the alarms first, then
// the leader, and then the read.
Text health_reason(const Probe& probe, const HealthInput& input) {
  if (!input.space_error.empty() && !contains(probe.excluded, "NOSPACE")) return "ALARM NOSPACE";
  if (!data_corruption_check.run(input).empty() && !contains(probe.excluded, "CORRUPT")) return "ALARM CORRUPT";
  if (is_known_to_load(input)) return "RANGE ERROR:" + serving_check.run(input);
  if (!probe.is_serializable && !input.is_leader_known) return "RAFT NO LEADER";
  Text error = refusal_of_clients(input);
  if (error.empty() && !probe.is_serializable) error = check_proof(input);
  return error.empty() ? Text() : "RANGE ERROR:" + error;
}

api::HttpAnswer health_answer(const Probe& probe, const HealthInput& input) {
  const Text reason = health_reason(probe, input);
  api::HttpAnswer answer;
  answer.status = reason.empty() ? 200 : 503;
  answer.body = to_json([&](Fields& io) {
    io("health", std::string_view(reason.empty() ? "true" : "false"));
    io("reason", reason);
  });
  return answer;
}

}  // namespace

// The obstacles `enabling_auth`, `standby_loading` and `stale_standby` are reported only after the member has caught
// up. They are derived from the store, which may be out of date until then.
std::string report_of(Obstacle obstacle, const HealthInput& in) {
  const ServingState& state = in.serving;
  const auto when = [](bool applies, std::string_view text) { return applies ? Text(text) : Text(); };
  switch (obstacle) {
    case Obstacle::no_replica:
      return in.phase != StartupPhase::serving || !state.has_replica ? starting(in) : Text();
    case Obstacle::store_damaged:
      return when(state.is_store_damaged, "the store is damaged");
    case Obstacle::outranked:
      return when(state.is_outranked, in.outranked.empty() ? "another cluster stays" : std::string_view(in.outranked));
    case Obstacle::diverged:
      return when(state.is_diverged, diverged_text);
    case Obstacle::catching_up:
      return state.has_caught_up ? Text() : catching_up(in);
    case Obstacle::enabling_auth:
      return when(state.waits_for_auth && state.has_caught_up, waits_for_auth_text);
    case Obstacle::disputed:
      return state.is_disputed ? corrupt_alarm("the members' data differ") : Text();
    case Obstacle::read_only:
      return state.is_read_only ? corrupt_alarm("the store is damaged") : Text();
    case Obstacle::standby_loading:
      return when(is_known_to_load(in), standby_loading_text);
    case Obstacle::fenced:
      return state.is_fenced ? corrupt_alarm("a standby has fenced this cluster") : Text();
    case Obstacle::stale_standby:
      return when(state.is_stale && state.has_caught_up, in.staleness);
    case Obstacle::damage_reported:
      return in.damage.empty() ? Text() : corrupt_alarm(in.damage);
    case Obstacle::store_failed:
      return in.store_error;
    case Obstacle::not_member:
      return when(in.member == Standing::none, "not a member of the cluster");
    case Obstacle::learner:
      return when(in.member == Standing::learner && !in.is_learner_by_intent,
                  "this member is a learner and not yet promoted");
    case Obstacle::no_leader:
      return when(!in.is_leader_known, "etcdserver: no leader");
    case Obstacle::behind:
      return in.applied_lag_ms > applied_lag_ms_max ? catching_up(in) : Text();
    case Obstacle::unchecked:
      return when(in.awaits_initial_check, "the store has not been compared with the other members since the start");
    case Obstacle::disk_stalled:
      return late_write(in, in.disk_stall_limit_ms);
    case Obstacle::overloaded:
      return in.overload;
    case Obstacle::draining:
      return when(in.is_draining, "draining");
    // Being a standby does not make a member unready, because a standby serves reads and forwards writes.
    case Obstacle::standby:
    case Obstacle::none:
      break;
  }
  return {};
}

std::string_view describe(StartupPhase phase) {
  switch (phase) {
    case StartupPhase::reading_metadata:
      return "reading the data directory";
    case StartupPhase::replaying_log:
      return "replaying the log";
    case StartupPhase::opening_store:
      return "opening the store";
    case StartupPhase::binding_listener:
      return "binding the listener";
    case StartupPhase::waiting_for_peers:
      return "waiting for peers";
    case StartupPhase::serving:
      return "serving";
  }
  return "unknown";
}

std::optional<std::variant<Probe, api::HttpAnswer>> parse_probe(std::string_view method, std::string_view target) {
  if (method == "OPTIONS" && target != "/") return std::nullopt;
  const bool is_read = method == "GET" || method == "HEAD";
  const auto parsed = api::parse_target(target);
  if (!parsed) return std::nullopt;
  if ((is_read || method == "OPTIONS") && parsed->raw_path == "/") {
    Probe root;
    root.kind = ProbeKind::root;
    return root;
  }
  for (const ProbePath& row : probe_paths) {
    std::string_view rest = parsed->path;
    if (!rest.starts_with(row.path)) continue;
    rest.remove_prefix(row.path.size());
    if (!rest.empty() && !rest.starts_with('/')) continue;
    // A path that is not in canonical form is left to the API's router, which redirects it.
    if (api::clean_path(parsed->raw_path) != parsed->raw_path) return std::nullopt;
    Probe probe;
    probe.kind = row.kind;
    if (!rest.empty()) {
      probe.only = rest.substr(1);
      if (!has_check(probe.kind, probe.only)) return unknown_check();
    }
    if (!is_read) return api::method_not_allowed();
    apply_query(probe, parsed->query);
    return probe;
  }
  return std::nullopt;
}

api::HttpAnswer answer_probe(const Probe& probe, const HealthInput& input) {
  if (probe.kind == ProbeKind::health) return health_answer(probe, input);
  const auto results = run_probe(probe, input);
  if (probe.kind == ProbeKind::healthz) return healthz_answer(results, input);
  if (probe.kind == ProbeKind::root) return root_answer(results);
  return text_answer(results, probe.is_verbose);
}

std::vector<CheckResult> run_checks(ProbeKind kind, const HealthInput& input) {
  Probe probe;
  probe.kind = kind;
  if (kind == ProbeKind::health) {
    probe.need = ProbeNeed::linearizable_read;
    return {{"health", health_reason(probe, input)}};
  }
  return run_probe(probe, input);
}

bool sends_clients_away(const HealthInput& input) {
  return input.is_draining || !input.serving.serves(calls::any) || !input.overload.empty();
}

bool is_ready(const HealthInput& input) { return have_passed(run_checks(ProbeKind::readyz, input)); }

}  // namespace whitewater::status
