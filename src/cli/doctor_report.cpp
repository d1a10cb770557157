#include "cli/doctor_report.hpp"

#include <algorithm>
#include <utility>

#include "cli/print.hpp"
#include "options/check.hpp"
#include "options/choices.hpp"
#include "status/fields.hpp"

namespace whitewater::cli {
namespace {

using status::Severity;

status::Finding discovery_finding(const options::LoadedOptions& loaded, const std::string& place) {
  const options::Options& options = loaded.options;
  if (effective_discovery(options) == options::DiscoveryMethod::automatic) {
    return {Severity::warning, "discovery", "in the environment of this command nothing says how to find peers",
            "set SERVICE_NAME, LABEL_SELECTOR or PEERS_FILE for the member, or run this command in its container"};
  }
  return {Severity::ok, "discovery",
          "in the environment of this command a member would use " +
              std::string(choice_name(effective_discovery(options))) + " (" + reason_of_method(options) + "), " + place,
          "`whitewater discover` asks now, without a member"};
}

// Returns whether `endpoint` is on this machine or in this pod. Only then can this process's environment variables help
// to explain why the member at `endpoint` does not answer.
bool is_own(const base::HostPort& endpoint, const options::Options& options) {
  const std::string& host = endpoint.host;
  return base::is_loopback_host(host) || host == options.pod_ip || discovery::pod_name_of(host) == options.name;
}

}  // namespace

bool DoctorReport::has_problem() const {
  return std::any_of(findings.begin(), findings.end(),
                     [](const auto& one) { return one.severity == Severity::problem; });
}

void fields(status::Fields& io, DoctorReport& report) {
  io("endpoint", report.endpoint);
  status::fields(io, report);
}

std::optional<DoctorReport> parse_doctor(std::string endpoint, std::string_view body) {
  auto report = status::from_json<DoctorReport>(body);
  if (report) report->endpoint = std::move(endpoint);
  return report;
}

DoctorReport report_of_silence(const base::HostPort& endpoint, const Silence& silence,
                               const options::LoadedOptions& loaded, const std::string& place) {
  DoctorReport report;
  report.endpoint = describe(endpoint);
  if (silence.is_explained) {
    report.findings.push_back({Severity::problem, "connection", silence.problem, ""});
    return report;
  }
  report.findings.push_back(
      {Severity::problem, "process", "no member answers: " + silence.problem,
       "does it run, and listen there? Its log ends with why it stopped: `kubectl logs POD --previous`, or "
       "`journalctl -u whitewater`; its exit code says the same (3 data directory, 4 damage, 7 address in use, 8 replaced or removed)"});
  // Report on the local server options only if an options file, environment variable or flag sets some. Otherwise
  // `doctor` probably runs on a workstation, whose settings say nothing about the member that does not answer.
  const bool is_of_a_member = std::any_of(loaded.sources.begin(), loaded.sources.end(),
                                          [](const auto& one) { return one.second >= options::OptionSource::file; });
  if (!is_of_a_member || !is_own(endpoint, loaded.options)) return report;
  for (const std::string& wrong : loaded.errors) {
    report.findings.push_back({Severity::problem, "options", "in the environment of this command: " + wrong,
                               "a member with these options ends at once with exit code 2; `whitewater config` shows "
                               "where each value comes from"});
  }
  for (const std::string& warning : loaded.warnings) {
    report.findings.push_back({Severity::warning, "options", "in the environment of this command: " + warning, ""});
  }
  // Report the discovery method only if the options are valid, because invalid options do not determine it.
  if (loaded.errors.empty()) report.findings.push_back(discovery_finding(loaded, place));
  return report;
}

std::string format_doctor(const std::vector<DoctorReport>& reports) {
  std::string text;
  for (const DoctorReport& report : reports) {
    text.append(text.empty() ? "" : "\n");
    if (report.name.empty()) {
      text.append(report.endpoint).append(": no answer\n");
    } else {
      text.append(report.name).append(" (").append(report.address).append("): ");
      text.append(report.ready ? "ready\n" : "not ready\n");
    }
    std::vector<std::vector<std::string>> rows;
    for (const status::Finding& finding : report.findings) {
      rows.push_back({std::string(describe(finding.severity)), finding.about + ": " + finding.text});
      if (!finding.next_step.empty()) rows.push_back({"", "next: " + finding.next_step});
    }
    text.append(format_table({"SEVERITY", "FINDING"}, rows));
  }
  return text;
}

std::string doctor_as_json(const std::vector<DoctorReport>& reports) { return status::to_json(reports) + "\n"; }

}  // namespace whitewater::cli
