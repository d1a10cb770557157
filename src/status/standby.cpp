#include "status/standby.hpp"

#include <algorithm>
#include <array>

#include "status/fields.hpp"

namespace whitewater::status {
namespace {

// The names of StandbyOrder::Action and StandbyPhase, indexed by enumerator value.
constexpr std::array<std::string_view, 8> action_names{"status", "forward", "stop_forwarding", "verify",
                                                       "check",  "promote", "check_force",     "force"};
constexpr std::array<std::string_view, 12> phase_names{"none",     "following", "holding", "fenced",
                                                       "undoing",  "diverged",  "forced",  "promoted",
                                                       "starting", "loading",   "refused", "unknown"};
// The source cluster counts as unresponsive only after this time, because a shorter silence may just be a leader
// election there.
constexpr std::uint64_t silence_ms_max = 3000;

std::string loading_text(const StandbyReport& report) {
  if (!report.leader || report.leader->step.empty()) return {};
  const StandbyLeader& leader = *report.leader;
  if (leader.total_bytes == 0) return "; " + leader.step;
  return "; " + leader.step + ": " +
         std::to_string(std::min<std::uint64_t>(leader.done_bytes * 100 / leader.total_bytes, 100)) + " %";
}

}  // namespace

bool StandbyReport::is_standby() const {
  using enum StandbyPhase;
  return phase != none && phase != refused && phase != forced && phase != promoted;
}

std::string StandbyReport::problem() const {
  using enum StandbyPhase;
  if (phase == diverged) return reason;
  if (phase == refused && is_restored) {
    return "this cluster was restored, so it follows no source, and serves no client while source_endpoints is set: "
           "the source may take writes too. To follow again, start it with empty volumes. To serve this data, stop "
           "the source and remove source_endpoints";
  }
  if (phase == refused) {
    return "this cluster already holds data, so it follows no source and serves its own. Remove source_endpoints, or "
           "let a new cluster be the standby";
  }
  if (leader && !leader->problem.empty()) return leader->problem;
  if (!is_standby()) return {};
  return silence_ms > silence_ms_max || !lag_ms ? link_problem : std::string();
}

std::string staleness_of(const StandbyReport& report) {
  std::string cause = report.problem();
  if (cause.empty()) cause = report.link_problem;
  if (report.lacks_users && cause.empty()) cause = "the source has enabled auth, and its users are not copied yet";
  if (cause.empty() && report.silence_ms <= silence_ms_max && report.lag_ms)
    cause = "it is " + std::to_string(*report.lag_ms) + " ms behind";
  return "this standby has no current data: " + (cause.empty() ? "the source has not answered yet" : cause);
}

std::string openness_of(const StandbyReport& report) {
  if (!report.lacks_certificates) return {};
  const std::string step = "Give the members cert_file, key_file, trusted_ca_file and refuse_plain_text";
  if (report.is_open)
    return "the source asks for client certificates, and allow_open_standby serves its keys without one. " + step;
  return "the source asks for client certificates, and this member's listeners do not. Clients without one are "
         "refused only while source_endpoints is set. " +
         step + ", or set allow_open_standby";
}

std::string summary_of(const StandbyReport& report) {
  using enum StandbyPhase;
  const StandbyPhase phase = report.phase;
  std::string name(phase_names.at(static_cast<std::size_t>(phase)));
  if (phase == none) return report.is_fenced ? "a standby has fenced this cluster" : "this cluster is no standby";
  if (phase == starting || phase == loading) return name + loading_text(report) + "; no client is served yet";
  if (phase == forced) return "promoted by force; the source is not fenced yet";
  if (phase == promoted) return "promoted after revision " + std::to_string(report.promoted_revision);
  if (phase == holding || phase == fenced) return "being promoted; writes wait";
  if (phase == undoing) return "a promotion is being undone; writes wait until the source's fence is lifted";
  if (phase != following) return name;
  const bool is_measured = report.lag_ms && report.silence_ms <= silence_ms_max;
  return "following" + (is_measured ? ", " + std::to_string(*report.lag_ms) + " ms behind" : ", by an unknown lag") +
         loading_text(report) + (report.forwards ? "; writes are forwarded" : "; writes are refused");
}

std::string_view describe(StandbyOrder::Action action) { return action_names.at(static_cast<std::size_t>(action)); }

void fields(Fields& io, StandbyOrder& order) {
  using Action = StandbyOrder::Action;
  io.require(io.choice("action", order.action, action_names));
  io("ticket", order.ticket);
  io("accepts_clients", order.accepts_clients);
  io("revision", order.revision);
  io.bytes("key", order.key);
  io.sparse("accepts_limits", order.accepts_limits);
  io.sparse("only_compares", order.only_compares);
  io.sparse("names_keys", order.names_keys);
  io.sparse("recalls", order.recalls);
  io.sparse("is_source_stopped", order.is_source_stopped);
  const bool needs_ticket = order.action == Action::check || order.action == Action::promote;
  io.require((!needs_ticket || order.ticket != 0) && order.revision <= INT64_MAX);
}

void fields(Fields& io, SourceWriter& writer) {
  io.bytes("key", writer.key);
  io("ago_ms", writer.ago_ms);
  io("period_ms", writer.period_ms);
  io("period_before_ms", writer.period_before_ms);
}

void fields(Fields& io, SourceWriters& writers) {
  io("watched_ms", writers.watched_ms);
  io("last", writers.last);
  io("recent", writers.recent);
}

void fields(Fields& io, StandbyLeader& leader) {
  io.sparse("problem", leader.problem);
  io.sparse("source_version", leader.source_version);
  io.sparse("step", leader.step);
  io("done_bytes", leader.done_bytes);
  io("total_bytes", leader.total_bytes);
  io.sparse("refusal", leader.refusal);
  io("has_checked", leader.has_checked);
  io("obstacles", leader.obstacles);
  io("other_clients", leader.other_clients);
  io.sparse("may_be_missing", leader.may_be_missing);
  io.sparse("has_source_alarm", leader.has_source_alarm);
  io.sparse("guard", leader.guard);
  io.sparse("is_source_gone", leader.is_source_gone);
  io.sparse("caveats", leader.caveats);
  io.sparse("is_pending", leader.is_pending);
  io.sparse("wait_ms", leader.wait_ms);
  io("writers", leader.writers);
  io.sparse("source_urls", leader.source_urls);
}

void fields(Fields& io, StandbyReport& report) {
  const std::string problem = report.problem();
  io("summary", summary_of(report));
  io.sparse("problem", problem);
  io.choice("phase", report.phase, phase_names, StandbyPhase::unknown);
  io.sparse("endpoints", report.endpoints);
  io.sparse("source_cluster", report.source_cluster);
  io("forwards", report.forwards);
  io("revision", report.revision);
  io("source_revision", report.source_revision);
  io("lag_ms", report.lag_ms);
  io("silence_ms", report.silence_ms);
  io.sparse("link_problem", report.link_problem);
  io("restarts", report.restarts);
  io.sparse("restart_reason", report.restart_reason);
  io("attempts", report.attempts);
  io("promoted_revision", report.promoted_revision);
  io.sparse("reason", report.reason);
  io("was_forced", report.was_forced);
  io("is_fenced", report.is_fenced);
  io.sparse("lacks_users", report.lacks_users);
  io.sparse("is_restored", report.is_restored);
  io.sparse("lacks_certificates", report.lacks_certificates);
  io.sparse("is_open", report.is_open);
  io("leader", report.leader);
}

void fields(Fields& io, ComparedPage& page) {
  io("revision", page.revision);
  io("keys", page.keys);
  io("keys_left", page.keys_left);
  io("difference_count", page.difference_count);
  io("differences", page.differences);
  io.bytes("next_key", page.next_key);
  io.sparse("obstacles", page.obstacles);
  io.sparse("caveats", page.caveats);
}

boost::system::result<StandbyOrder, api::Status> parse_order(std::string_view json) {
  if (auto order = from_json<StandbyOrder>(json)) return std::move(*order);
  return api::Status{api::GrpcCode::invalid_argument,
                     "this is no order of `whitewater standby` that this version knows"};
}

std::string encode_order(const StandbyOrder& order) { return to_json(order); }
std::string encode_leader(const StandbyLeader& leader) { return to_json(leader); }
std::optional<StandbyLeader> parse_leader(std::string_view json) { return from_json<StandbyLeader>(json); }
std::string encode_standby(const StandbyReport& report) { return to_json(report); }
std::optional<StandbyReport> parse_standby(std::string_view json) { return from_json<StandbyReport>(json); }
std::string encode_page(const ComparedPage& page) { return to_json(page); }
std::optional<ComparedPage> parse_page(std::string_view json) { return from_json<ComparedPage>(json); }

}  // namespace whitewater::status
