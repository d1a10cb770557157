#include "status/standby_findings.hpp"

namespace whitewater::status {
namespace {

// `doctor` warns if a standby lags behind its source by more than this, because linearizable reads and forwarded writes
// are delayed by the same time.
constexpr std::uint64_t standby_lag_ms_max = 1000;

}  // namespace

void add_standby(const DoctorInput& in, std::vector<Finding>& findings) {
  const StandbyReport& report = in.standby;
  const auto add = [&](Severity severity, std::string text, std::string step) {
    findings.push_back({severity, standby_subject, std::move(text), std::move(step)});
  };
  if (report.lacks_certificates) add(Severity::warning, openness_of(report), {});
  const std::string problem = report.problem().empty() ? in.health.staleness : report.problem();
  if (!problem.empty()) {
    add(Severity::problem, problem, "`whitewater standby status` tells more");
  } else if (report.is_promoted() && report.leader && !report.leader->other_clients.empty()) {
    add(Severity::warning,
        "the fenced source still has clients, which get old data: " + report.leader->other_clients.front(),
        "move them, and stop the source; `whitewater standby status` tells more");
  } else if (report.phase == StandbyPhase::forced) {
    add(Severity::warning, summary_of(report),
        "make sure that the source stays stopped. It is fenced if it comes back while source_endpoints is set");
  } else if (report.phase == StandbyPhase::promoted && !report.endpoints.empty()) {
    add(Severity::ok,
        summary_of(report) + (report.leader && !report.leader->guard.empty() ? "; " + report.leader->guard : ""),
        report.leader && report.leader->is_source_gone ? "remove source_endpoints"
                                                       : "stop the source, and remove source_endpoints");
  } else if (report.phase == StandbyPhase::following && report.lag_ms > standby_lag_ms_max) {
    add(Severity::warning, summary_of(report), "look at the network to the source, and at the members' disks and CPU");
  } else if (report.is_standby()) {
    const Severity unless_following = is_known_to_load(in.health) ? Severity::problem : Severity::warning;
    add(report.phase == StandbyPhase::following ? Severity::ok : unless_following, summary_of(report),
        report.phase == StandbyPhase::following ? "" : "wait: `whitewater standby status` shows the progress");
  }
}

}  // namespace whitewater::status
