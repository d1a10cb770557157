#include "cli/standby_report.hpp"

#include <fmt/format.h>

#include "cli/print.hpp"

namespace whitewater::cli {
namespace {

constexpr const char* danger_to_locks =
    "Their writes fail and their reads are old, but they go on believing in their locks. The promoted cluster keeps those "
    "locks for them only until source_endpoints is removed: after that, each can have two holders.";

std::string list_of(std::string_view head, const std::vector<std::string>& items) {
  std::string text(items.empty() ? "" : head);
  for (const std::string& item : items) text += "  " + escape_controls(item) + '\n';
  return text;
}

std::string notes_of(const status::StandbyLeader& check) {
  std::string text = list_of("The source still has clients of its own:\n", check.other_clients);
  if (!text.empty()) text += std::string(danger_to_locks) + '\n';
  return text + list_of("Note:\n", check.caveats);
}

}  // namespace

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
  add("warning", openness_of(report));
  if (report.leader) {
    add("guard", report.leader->guard);
    for (const std::string& clients : report.leader->other_clients) add("clients", clients);
    for (const std::string& caveat : report.leader->caveats) add("note", caveat);
  }
  if (report.is_fenced) add("fence", "a standby has fenced this cluster");
  return text;
}

std::string format_comparison(const status::ComparedPage& all) {
  const std::string audit =
      list_of("Do not promote this standby yet:\n", all.obstacles) + list_of("Note:\n", all.caveats);
  if (all.difference_count == 0)
    return fmt::format("All {} keys are the same at revision {}.\n", all.keys, all.revision) + audit;
  std::string text;
  for (const std::string& difference : all.differences) text += escape_controls(difference) + '\n';
  return text +
         fmt::format("Keys that differ at revision {}: {}, beside {} here. Do not promote this standby.\n",
                     all.revision, all.difference_count, all.keys) +
         audit;
}

std::string format_dry_run(const status::StandbyLeader& check, bool is_forced) {
  if (!is_forced) return notes_of(check) + "The check has passed. Nothing was changed.\n";
  return "A forced promotion may lack " + escape_controls(check.may_be_missing) + ".\n" + notes_of(check) +
         "Nothing was changed.\n";
}

std::string format_failed_check(const status::StandbyLeader& check, bool accepts_clients) {
  std::string text;
  for (const std::string& obstacle : check.obstacles) text += "\n  " + escape_controls(obstacle);
  if (!accepts_clients && !check.other_clients.empty()) {
    text += "\n  the source still has clients of its own:";
    for (const std::string& clients : check.other_clients) text += "\n    " + escape_controls(clients);
    text += "\n  Move or stop them, and run the command again.\n  --despite-clients promotes anyway. ";
    text += danger_to_locks;
  }
  return text.empty() ? text : "the check has not passed, and nothing was changed:" + text;
}

std::string format_promotion(const status::StandbyReport& report, const status::StandbyLeader& check) {
  std::string text = fmt::format("Promoted{}: this cluster takes the writes after revision {}.\n",
                                 report.was_forced ? " by force" : "", report.promoted_revision);
  if (report.was_forced) {
    text += fmt::format("It may lack {}.\nIts revision has moved to {}, so clients that watch must list again.\n",
                        escape_controls(report.reason), report.revision);
  }
  text += notes_of(check);
  if (const std::string problem = report.problem(); !problem.empty())
    text += "Problem: " + escape_controls(problem) + ".\n";
  if (report.was_forced) {
    if (report.phase == status::StandbyPhase::forced)
      text += "If the source comes back while source_endpoints is set, it is fenced.\n";
    return text + "Make sure now that the source stays stopped. Then remove source_endpoints.\n";
  }
  if (report.endpoints.empty()) return text;
  return text +
         "The source has got a fence, the alarm CORRUPT, which this cluster watches. It still answers reads, with old data.\n"
         "Stop the source now. Then remove source_endpoints.\n";
}

}  // namespace whitewater::cli
