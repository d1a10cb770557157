#include "cli/standby_report.hpp"

#include <fmt/format.h>

#include "cli/print.hpp"

namespace whitewater::cli {

std::string format_standby(const status::StandbyReport& report) {
  std::string text;
  const auto add = [&](std::string_view name, const std::string& value) {
    if (!value.empty()) text += fmt::format("{:<10}{}\n", name, escape_controls(value));
  };
  add("state", summary_of(report));
  add("problem", report.problem());
  if (report.phase == status::StandbyPhase::none) return text;
  std::string source = report.endpoints.empty() ? "not set on this member" : report.endpoints;
  if (!report.source_cluster.empty()) source += ", cluster " + report.source_cluster;
  if (report.leader && !report.leader->source_version.empty()) source += ", version " + report.leader->source_version;
  add("source", source);
  std::string revision = std::to_string(report.revision);
  if (report.lag_ms) {
    revision += fmt::format("; the source was at {}, {:.1f} s ago", report.source_revision,
                            static_cast<double>(report.silence_ms) / 1000);
  }
  add("revision", revision);
  if (report.restarts > 0)
    add("restarts", fmt::format("{}; the last because {}", report.restarts, report.restart_reason));
  if (report.phase != status::StandbyPhase::diverged) add(report.was_forced ? "may lack" : "undone", report.reason);
  if (report.is_standby() && !report.leader) add("leader", "does not answer, so its problems are not known");
  if (report.is_fenced) add("fence", "a standby has fenced this cluster");
  return text;
}

std::string format_comparison(const status::ComparedPage& all) {
  if (all.difference_count == 0)
    return fmt::format("All {} keys are the same at revision {}.\n", all.keys, all.revision);
  std::string text;
  for (const std::string& difference : all.differences) text += escape_controls(difference) + '\n';
  return text +
         fmt::format(
             "Keys that differ at revision {}: {}, beside {} here. Do not promote this standby. `etcdctl endpoint "
             "hashkv --cluster` at the source tells whether its own members differ.\n",
             all.revision, all.difference_count, all.keys);
}

std::string format_dry_run(const status::StandbyReport& report, bool is_forced) {
  if (!is_forced || !report.leader) return "The check has passed. Nothing was changed.\n";
  return "A forced promotion may lack " + escape_controls(report.leader->may_be_missing) + ".\nNothing was changed.\n";
}

std::string format_failed_check(const status::StandbyLeader& check, bool accepts_clients) {
  std::string text;
  for (const std::string& obstacle : check.obstacles) text += "\n  " + escape_controls(obstacle);
  if (!accepts_clients && !check.other_clients.empty()) {
    text += "\n  the source still has clients of its own:";
    for (const std::string& clients : check.other_clients) text += "\n    " + escape_controls(clients);
    text +=
        "\n  Move or stop them, and run the command again. A client that has just moved counts until it renews its "
        "lease here.\n  --despite-clients promotes anyway; their writes then fail.";
  }
  return text.empty() ? text : "the check has not passed, and nothing was changed:" + text;
}

std::string format_promotion(const status::StandbyReport& report, const std::string& source_version) {
  std::string text = fmt::format("Promoted{}: this cluster takes the writes after revision {}.\n",
                                 report.was_forced ? " by force" : "", report.promoted_revision);
  if (report.was_forced) {
    text += fmt::format("It may lack {}.\nIts revision has moved to {}, so clients that watch must list again.\n",
                        escape_controls(report.reason), report.revision);
    if (report.phase == status::StandbyPhase::forced)
      text += "If the source comes back while source_endpoints is set, it is fenced.\n";
    return text + "Make sure now that the source stays stopped. Then remove source_endpoints.\n";
  }
  text +=
      "The source is fenced by the alarm CORRUPT. It still answers reads, with old data, and `alarm disarm` there lets it take writes again.\n";
  if (source_version.starts_with("3.4.") || source_version.starts_with("3.5."))
    text += "In this version of etcd the alarm NOSPACE weakens the fence too.\n";
  return text + "Stop the source now. Then remove source_endpoints.\n";
}

}  // namespace whitewater::cli
