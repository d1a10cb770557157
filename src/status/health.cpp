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
struct Check {
  std::string_view name;
  CheckFunction run;
};

Text check_event_loop(const HealthInput& in) {
  if (in.event_loop_gap_ms <= event_loop_gap_ms_max) return {};
  return "the event loop did not turn for " + std::to_string(in.event_loop_gap_ms) + " ms";
}

Text late_write(const HealthInput& in, std::int64_t limit_ms) {
  if (in.disk_stalled_ms <= limit_ms) return {};
  return "a log write has not returned for " + std::to_string(in.disk_stalled_ms) + " ms";
}

// A leader with a stalled disk is not restarted: it hands over and steps down by its own watchdog, and killing it first
// would cost the cluster the hand-over.
Text check_disk_watchdog(const HealthInput& in) { return in.is_leader ? Text() : late_write(in, disk_stall_ms_max); }

Text check_fatal(const HealthInput& in) { return in.fatal; }
Text check_store_error(const HealthInput& in) { return in.store_error; }

Text starting(const HealthInput& in) {
  Text text(describe(in.phase));
  if (!in.phase_text.empty()) text += ": " + in.phase_text;
  return text;
}

Text check_initial_check(const HealthInput& in) {
  return in.awaits_initial_check ? "the store has not been compared with the other members since the start" : Text();
}

Text check_applied(const HealthInput& in) {
  if (in.serving.has_caught_up && in.applied_lag_ms <= applied_lag_ms_max) return {};
  if (in.applied_index >= in.committed_index) {
    return in.is_leader_known ? "catching up: the leader has not told yet how far the cluster is"
                              : "catching up: only a leader can tell how far the cluster is";
  }
  return "catching up: " + std::to_string(in.applied_index) + " of " + std::to_string(in.committed_index) +
         " entries are applied";
}

// Why these calls are refused, for the operator; empty: they are served.
Text explain(CallClass call, const HealthInput& in) {
  switch (in.serving.obstacle_to(call)) {
    case Obstacle::no_replica:
      return starting(in);
    case Obstacle::store_damaged:
    case Obstacle::read_only:
      return "the store is damaged";
    case Obstacle::catching_up:
      return in.awaits_initial_check ? check_initial_check(in) : check_applied(in);
    case Obstacle::enabling_auth:
      return Text(waits_for_auth_text);
    case Obstacle::disputed:
      return "the members' data differ";
    case Obstacle::standby_loading:
      return Text(standby_loading_text);
    case Obstacle::fenced:
      return "a standby has fenced this cluster";
    case Obstacle::standby:
    case Obstacle::none:
      break;
  }
  return {};
}

Text check_serializable_read(const HealthInput& in) {
  return in.serving.is_store_damaged ? explain(calls::store, in) : in.store_error;
}

Text check_started(const HealthInput& in) {
  return in.phase >= StartupPhase::waiting_for_peers ? Text() : starting(in);
}

Text check_data_corruption(const HealthInput& in) {
  constexpr CallClass alarms = CallClass() | Obstacle::disputed | Obstacle::read_only | Obstacle::fenced;
  const Text cause = in.damage.empty() ? explain(alarms, in) : in.damage;
  return cause.empty() ? cause : "alarm activated: CORRUPT: " + cause;
}

// When two clusters are behind one service only one of them may serve clients.
Text check_serving(const HealthInput& in) {
  if (in.phase != StartupPhase::serving || !in.serving.has_replica) return starting(in);
  if (!in.outranked.empty()) return in.outranked;
  if (in.serving.is_stale && in.serving.has_caught_up) return in.staleness;
  if (is_known_to_load(in)) return Text(standby_loading_text);
  // A store that has not caught up cannot tell whether auth is on.
  return in.serving.waits_for_auth && in.serving.has_caught_up ? Text(waits_for_auth_text) : in.overload;
}

Text check_member(const HealthInput& in) {
  return in.member == Standing::none ? "not a member of the cluster" : Text();
}

Text check_non_learner(const HealthInput& in) {
  const bool fails = in.member == Standing::learner && !in.is_learner_by_intent;
  return fails ? "this member is a learner and not yet promoted" : Text();
}

Text check_leader(const HealthInput& in) { return in.is_leader_known ? Text() : "etcdserver: no leader"; }

Text check_not_draining(const HealthInput& in) { return in.is_draining ? "draining" : Text(); }

Text check_disk(const HealthInput& in) { return late_write(in, in.disk_stall_limit_ms); }

// Not part of readiness: the log fills on all members at about the same time, and without ready members reads would end
// with the writes.
Text check_space(const HealthInput& in) {
  return in.space_step.empty() ? in.space_error : in.space_error + ". Next: " + in.space_step;
}

Text check_proof(const HealthInput& in) { return in.proof_error ? *in.proof_error : Text("not done"); }

constexpr std::array livez_checks{Check{"serializable_read", check_store_error}, Check{"event_loop", check_event_loop},
                                  Check{"disk_watchdog", check_disk_watchdog}, Check{"fatal", check_fatal}};
constexpr std::array startupz_checks{Check{"started", check_started}, Check{"fatal", check_fatal}};
// etcd's names for what etcd checks too, in its order.
constexpr std::array readyz_checks{Check{"data_corruption", check_data_corruption},
                                   Check{"serializable_read", check_serializable_read},
                                   Check{"non_learner", check_non_learner},
                                   Check{"serving", check_serving},
                                   Check{"member", check_member},
                                   Check{"leader", check_leader},
                                   Check{"applied", check_applied},
                                   Check{"initial_check", check_initial_check},
                                   Check{"disk", check_disk},
                                   Check{"not_draining", check_not_draining}};
constexpr std::array healthz_checks{Check{"started", check_started},
                                    Check{"event_loop", check_event_loop},
                                    Check{"disk_watchdog", check_disk_watchdog},
                                    Check{"fatal", check_fatal},
                                    Check{"data_corruption", check_data_corruption},
                                    Check{"serializable_read", check_serializable_read},
                                    Check{"non_learner", check_non_learner},
                                    Check{"serving", check_serving},
                                    Check{"member", check_member},
                                    Check{"leader", check_leader},
                                    Check{"applied", check_applied},
                                    Check{"initial_check", check_initial_check},
                                    Check{"disk", check_disk},
                                    Check{"space", check_space},
                                    Check{"not_draining", check_not_draining}};
// Runs only by name or with ?mode=write. As part of the kubelet's probe it would make every pod unready when the quorum
// is lost, and the Service would have no members left.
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
    if (name == "verbose") probe.is_verbose = true;  // whatever its value, as in etcd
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
    results.push_back({check.name, check.run(input)});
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
  // A failure always lists its reasons, success only on request.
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

// Why this member takes no clients, whatever they ask; empty: it takes them.
Text refusal_of_clients(const HealthInput& input) {
  for (const CheckFunction check : {check_serializable_read, check_serving, check_not_draining}) {
    if (Text error = check(input); !error.empty()) return error;
  }
  return explain(calls::keys | Obstacle::enabling_auth, input);
}

// etcd's order: alarms, then the leader, then the read.
Text health_reason(const Probe& probe, const HealthInput& input) {
  if (!input.space_error.empty() && !contains(probe.excluded, "NOSPACE")) return "ALARM NOSPACE";
  if (!check_data_corruption(input).empty() && !contains(probe.excluded, "CORRUPT")) return "ALARM CORRUPT";
  if (is_known_to_load(input)) return "RANGE ERROR:" + check_serving(input);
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
    if (api::clean_path(parsed->raw_path) != parsed->raw_path) return std::nullopt;  // to be redirected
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
  return input.is_draining || !input.outranked.empty() || !input.overload.empty();
}

bool is_ready(const HealthInput& input) { return have_passed(run_checks(ProbeKind::readyz, input)); }

}  // namespace whitewater::status
