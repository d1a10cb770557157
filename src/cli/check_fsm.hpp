// CheckFsm tracks the state of each member during `whitewater check`, based on the members' successive reports. It
// decides when the check is over and what its result is. It does no I/O: the command fetches the reports and passes in
// the time. Members that join after the start are not part of the check.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/command.hpp"
#include "repair/report.hpp"

namespace whitewater::cli {

enum class CheckResult : std::uint8_t {
  running,  // The member is still checking or repairing its data, or it is unreachable and may come back.
  whole,    // The member's data is intact.
  mended,   // The check found damage, and the member has repaired it.
  damaged,  // The member has damaged data, and needs an operator to fix it.
  partial,  // The member's checksums are correct, but not all of its records were compared with other members.
  unchecked,
  restarted,
  silent,
  earlier_version,
};
[[nodiscard]] std::string_view describe(CheckResult result);

struct CheckedMember {
  base::NodeId id;
  std::string name;
  CheckResult result = CheckResult::running;
  std::string text;  // The member's progress or result, as text for the user.
};

class CheckFsm {
 public:
  // `begun` holds the members' responses to the request that started the check. The check gives up on a member that has
  // not answered for `silence_max`.
  CheckFsm(const std::vector<repair::MemberReport>& begun, Clock::time_point now, Clock::duration silence_max);

  void on_reports(const std::vector<repair::MemberReport>& reports, Clock::time_point now);

  [[nodiscard]] const std::vector<CheckedMember>& members() const { return members_; }
  [[nodiscard]] bool is_over() const;
  // Returns true if every member was checked and its data is now intact, possibly after a repair.
  [[nodiscard]] bool has_passed() const;

 private:
  struct Course {
    // The member's report when `whitewater check` began. It holds the sequence numbers of the two scans to wait for:
    // the checksum scrub, and the comparison with the other members.
    repair::Report first;
    repair::Report last;
    Clock::time_point heard_at;
    bool has_begun = false;
    bool was_damaged = false;
    bool was_mended = false;
    std::string damage;
    // The combined result of the member's checksum scrub and its comparison with the other members. Once the value is
    // no longer `running` it is final, even if the member restarts or scans its data again.
    CheckResult passes = CheckResult::running;
  };

  void on_report(const repair::Report& report, Course& course, CheckedMember& member) const;
  [[nodiscard]] CheckResult judge_passes(const repair::Report& report, const Course& course) const;
  [[nodiscard]] std::string text_of_passes(const Course& course) const;

  Clock::duration silence_max_;
  std::vector<CheckedMember> members_;
  std::vector<Course> courses_;  // The state of each member's check, in the same order as `members_`.
};

}  // namespace whitewater::cli
