#include "cli/check_fsm.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "cli/print.hpp"
#include "status/damage_findings.hpp"

namespace whitewater::cli {
namespace {

bool is_pass_over(const repair::PassReport& pass, const repair::PassReport& begun) {
  return pass.number > begun.number || (pass.number == begun.number && !pass.is_running);
}

// Returns whether a member restarted between the scan reports `before` and `pass`. A restart resets both the number of
// scans and the total of bytes read, so a drop in either counter reveals it.
bool is_of_new_process(const repair::PassReport& pass, const repair::PassReport& before) {
  return pass.number < before.number || pass.read_bytes_total < before.read_bytes_total;
}

std::string pass_progress(const repair::PassReport& pass, const repair::PassReport& begun) {
  if (is_pass_over(pass, begun)) return "done";
  return describe_size(pass.done_bytes) + " of " + describe_size(std::max(pass.total_bytes, pass.done_bytes));
}

// Returns the element of `reports` that belongs to `member`, or null. It matches by id, and also by name if
// `may_be_replaced` is set. A member that has lost its stored vote or identity rejoins with the same name but a new id.
const repair::MemberReport* find_report(const std::vector<repair::MemberReport>& reports, const CheckedMember& member,
                                        bool may_be_replaced) {
  const repair::MemberReport* successor = nullptr;
  for (const repair::MemberReport& one : reports) {
    if (!one.report) continue;
    if (one.id == member.id) return &one;
    if (may_be_replaced && one.name == member.name) successor = &one;
  }
  return successor;
}

}  // namespace

std::string_view describe(CheckResult result) {
  switch (result) {
    case CheckResult::running:
      return "running";
    case CheckResult::whole:
      return "whole";
    case CheckResult::mended:
      return "mended";
    case CheckResult::damaged:
      return "damaged";
    case CheckResult::partial:
      return "partial";
    case CheckResult::unchecked:
      return "unchecked";
    case CheckResult::restarted:
      return "restarted";
    case CheckResult::silent:
      return "silent";
    case CheckResult::earlier_version:
      return "earlier_version";
  }
  return "unknown";
}

CheckFsm::CheckFsm(const std::vector<repair::MemberReport>& begun, Clock::time_point now, Clock::duration silence_max)
    : silence_max_(silence_max) {
  WW_ASSERT(!begun.empty());
  for (const repair::MemberReport& one : begun) {
    Course& course = courses_.emplace_back();
    if (one.report) {
      course.first = course.last = *one.report;
      course.has_begun = true;
    }
    members_.push_back(
        one.is_earlier_version
            ? CheckedMember{one.id, one.name, CheckResult::earlier_version, "an earlier version, which has no check"}
            : CheckedMember{one.id, one.name, CheckResult::silent, "does not answer"});
  }
  on_reports(begun, now);
}

void CheckFsm::on_reports(const std::vector<repair::MemberReport>& reports, Clock::time_point now) {
  WW_ASSERT(members_.size() == courses_.size());
  for (std::size_t i = 0; i < members_.size(); ++i) {
    CheckedMember& member = members_[i];
    Course& course = courses_[i];
    if (!course.has_begun) continue;
    const repair::MemberReport* found = find_report(reports, member, course.was_damaged);
    if (found != nullptr && found->report) {
      course.was_mended = course.was_mended || member.id != found->id;
      member.id = found->id;
      course.heard_at = now;
      on_report(*found->report, course, member);
      continue;
    }
    member.result = now - course.heard_at < silence_max_ ? CheckResult::running : CheckResult::silent;
    member.text = "does not answer any more" + (course.was_damaged ? "; it has found damage: " + course.damage : "");
  }
}

void CheckFsm::on_report(const repair::Report& report, Course& course, CheckedMember& member) const {
  const repair::Condition condition = status::condition_of(report);
  const bool is_whole = condition == repair::Condition::whole;
  // Compare the repair counters, because a whole repair may start and finish between two reports.
  const bool has_new_repair =
      report.repairs_total > course.last.repairs_total || report.repairs_in_a_day > course.last.repairs_in_a_day;
  course.was_mended = course.was_mended || has_new_repair;
  if (!is_whole || has_new_repair) {
    course.was_damaged = true;
    if (!report.damage.empty()) course.damage = report.damage;
  }
  if (course.passes == CheckResult::running) course.passes = judge_passes(report, course);
  course.last = report;
  if (condition == repair::Condition::mending) {
    member.result = CheckResult::running;
    member.text = status::damage_text(report);
  } else if (!is_whole) {
    member.result = CheckResult::damaged;
    member.text = status::damage_text(report) + ". Next: " + status::damage_step(report);
  } else if (course.was_damaged && !course.was_mended) {
    // The member no longer reports its earlier damage, but it has repaired nothing. A restart may have cleared its
    // findings, or a mismatch may have turned out to be another member's fault. Nothing shows that this member's data
    // is intact, so report it as unchecked.
    member.result = CheckResult::unchecked;
    member.text = "reports no damage any more, and no repair: run the command again. It had found: " + course.damage;
  } else if (course.was_damaged) {
    member.result = CheckResult::mended;
    member.text = "damage was found and mended: " + course.damage;
  } else {
    member.result = course.passes;
    member.text = text_of_passes(course);
  }
}

CheckResult CheckFsm::judge_passes(const repair::Report& report, const Course& course) const {
  if (course.first.scrub.number == 0) return CheckResult::unchecked;
  if (is_of_new_process(report.scrub, course.last.scrub) ||
      is_of_new_process(report.comparison, course.last.comparison))
    return CheckResult::restarted;
  if (!is_pass_over(report.scrub, course.first.scrub)) return CheckResult::running;
  if (!is_pass_over(report.comparison, course.first.comparison)) return CheckResult::running;
  const bool is_partial = report.is_last_comparison_partial || course.first.comparison.number == 0;
  return is_partial && members_.size() > 1 ? CheckResult::partial : CheckResult::whole;
}

std::string CheckFsm::text_of_passes(const Course& course) const {
  switch (course.passes) {
    case CheckResult::whole:
      return members_.size() > 1 ? "whole and equal" : "whole; there is no other member to compare it with";
    case CheckResult::partial:
      return "whole, but compared only in part: no other member could answer for some records";
    case CheckResult::unchecked:
      return "began no check: `whitewater doctor` there tells why";
    case CheckResult::restarted:
      return "has restarted, which ended its check: run the command again";
    default:
      return "scrub " + pass_progress(course.last.scrub, course.first.scrub) + ", comparison " +
             pass_progress(course.last.comparison, course.first.comparison);
  }
}

bool CheckFsm::is_over() const {
  return std::ranges::count(members_, CheckResult::running, &CheckedMember::result) == 0;
}

bool CheckFsm::has_passed() const {
  return std::ranges::all_of(members_, [](const CheckedMember& member) {
    return member.result == CheckResult::whole || member.result == CheckResult::mended;
  });
}

}  // namespace whitewater::cli
