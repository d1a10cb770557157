#include "status/damage_findings.hpp"

#include <utility>

#include "base/advice.hpp"

namespace whitewater::status {
namespace {

using repair::RemedyKind;

constexpr std::pair<RemedyKind, std::string_view> steps_by_remedy[] = {
    {RemedyKind::volume_full,
     "free space on the damaged member's volume, or enlarge it. The repair then goes on by itself, without a restart"},
    {RemedyKind::reads_again, "wait, and do not restart it: it is ready again if all data reads back whole"},
    {RemedyKind::alone,
     "do not restart it: it serves what it can read, and would not start with lasting damage. Once its disk works, "
     "`whitewater check` reads all data again. Only if that still finds damage: keep the disk, and restore the backup "
     "elsewhere. The runbook WhitewaterMemberDamaged has the steps"},
    {RemedyKind::log_file, "wait: it serves meanwhile. Look at its disk and the kernel's log (`dmesg`)"},
    {RemedyKind::needs_restart, "look at its disk and the kernel's log (`dmesg`), then restart it. No data is lost"}};

std::string period_text(std::uint64_t seconds) {
  if (seconds < 120) return std::to_string(seconds) + " s";
  return seconds < 7200 ? std::to_string(seconds / 60) + " min" : std::to_string(seconds / 3600) + " h";
}

std::string_view state_text(repair::Condition condition) {
  switch (condition) {
    case repair::Condition::whole:
    case repair::Condition::mending:
      return "it is being mended";
    case repair::Condition::stuck:
      return "the repair is stuck";
    case repair::Condition::disputed:
      return "no majority says which member is right";
    case repair::Condition::worn:
      return "the disk counts as worn";
    case repair::Condition::left_alone:
      break;
  }
  return "it is not mended";
}

void add_repairs(const std::string& who, const repair::Report& report, std::vector<Finding>& findings) {
  if (report.repairs_in_a_day == 0) return;
  const std::string times = report.repairs_in_a_day == 1 ? "once" : std::to_string(report.repairs_in_a_day) + " times";
  findings.push_back(
      {Severity::warning, damage_subject,
       who + " was mended " + times + " within a day" + (report.damage.empty() ? "" : ", last of: " + report.damage),
       "its data is whole again. Look at its disk and the kernel's log (`dmesg`): the runbook WhitewaterDamageMended",
       true});
}

std::string age_text(std::string_view pass_name, const repair::PassReport& pass) {
  const std::string name(pass_name);
  if (pass.has_ever_ended) return "the last whole " + name + " ended " + period_text(pass.age_seconds) + " ago";
  return "no " + name + " has ended yet" + (pass.age_seconds == 0 ? "" : ", in " + period_text(pass.age_seconds));
}

void add_scrub(const DoctorInput::Damage& damage, std::vector<Finding>& findings) {
  if (damage.scrub_interval_ms == 0) return;
  std::string text = age_text("scrub", damage.own.scrub);
  if (!damage.others.empty()) text += "; " + age_text("comparison", damage.own.comparison);
  if (damage.is_scrub_off) {
    findings.push_back({Severity::warning, damage_subject,
                        "the scrub is off, so damage is found only when the data is needed; " + text,
                        "set --scrub-rate-bytes above 0, or run `whitewater check` regularly"});
  } else if (damage.own.scrub.age_seconds > 2 * damage.scrub_interval_ms / 1000) {
    findings.push_back(
        {Severity::warning, damage_subject,
         "the scrub is overdue: one should end every " + period_text(damage.scrub_interval_ms / 1000) + ", and " + text,
         "`whitewater check` runs one now and shows its speed: the runbook WhitewaterScrubOverdue"});
  } else {
    findings.push_back({Severity::ok, damage_subject, "none is known; " + text, {}});
  }
}

}  // namespace

repair::Condition condition_of(const repair::Report& report) {
  return report.remedy_kind == RemedyKind::log_file ? repair::Condition::mending : report.condition;
}

std::string damage_text(const repair::Report& report) {
  std::string text = report.damage.empty() ? "its data is damaged" : report.damage;
  text.append("; ").append(state_text(report.condition));
  if (!report.remedy.empty()) text += ": " + report.remedy;
  if (report.store_bytes != 0) {
    text += " (" + std::to_string(report.copied_bytes >> 20U) + " of " + std::to_string(report.store_bytes >> 20U) +
            " MiB are copied)";
  }
  return text;
}

std::string damage_step(const repair::Report& report) {
  for (const auto& [kind, step] : steps_by_remedy) {
    if (report.remedy_kind == kind) return std::string(step);
  }
  switch (report.condition) {
    case repair::Condition::whole:
    case repair::Condition::mending:
      return "wait, and keep the other members running: it mends itself from them";
    case repair::Condition::stuck:
      return "keep every disk, and start the members that are absent: the repair then goes on by itself. If none has "
             "what is missing, the runbook WhitewaterMemberDamaged leads to a member with a whole store, also a removed one, or to the backup";
    case repair::Condition::disputed:
      return "keep every disk, and start the members that are absent: they break the tie. If all differ, you choose "
             "the right one: the runbook WhitewaterMembersDiffer";
    case repair::Condition::worn:
      return std::string(
                 "raise --repairs-per-day-max to have it mended once more, without a restart. Or replace the "
                 "volume. ") +
             base::replace_disk_advice;
    case repair::Condition::left_alone:
      break;
  }
  return "turn --auto-repair on, which needs no restart: the runbook WhitewaterMemberDamaged";
}

void add_damage(const DoctorInput& input, std::vector<Finding>& findings) {
  for (const repair::MemberReport& other : input.damage.others) {
    if (!other.report) continue;
    const repair::Condition condition = condition_of(*other.report);
    if (condition == repair::Condition::whole) {
      add_repairs(other.name, *other.report, findings);
      continue;
    }
    const bool needs_nobody =
        condition == repair::Condition::mending && other.report->remedy_kind != RemedyKind::volume_full;
    findings.push_back({needs_nobody ? Severity::warning : Severity::problem, damage_subject,
                        other.name + ": " + damage_text(*other.report), damage_step(*other.report)});
  }
  if (!input.health.damage.empty()) return;
  if (input.damage.own.remedy_kind == RemedyKind::log_file) {
    findings.push_back(
        {Severity::warning, damage_subject, damage_text(input.damage.own), damage_step(input.damage.own)});
    return;
  }
  add_repairs("this member", input.damage.own, findings);
  add_scrub(input.damage, findings);
}

}  // namespace whitewater::status
