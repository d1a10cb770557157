// CheckFsm: what `whitewater check` knows of each member, from the reports that it gets one after the other. It says
// when the check is over, and with which result. Pure: the command asks, and tells the time. Members that join later are
// not part of the check.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cli/command.hpp"
#include "repair/report.hpp"

namespace whitewater::cli {

enum class CheckResult : std::uint8_t {
  running,  // its passes or its repair, or it is silent and may come back
  whole,
  mended,
  damaged,  // and it stays so until a person acts
  partial,  // its checksums are right, but not all of its records were compared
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
  std::string text;  // the progress, or the result in words
};

class CheckFsm {
 public:
  // `begun` is the answer to the request. A member is given up once it has been silent for `silence_max`.
  CheckFsm(const std::vector<repair::MemberReport>& begun, Clock::time_point now, Clock::duration silence_max);

  void on_reports(const std::vector<repair::MemberReport>& reports, Clock::time_point now);

  [[nodiscard]] const std::vector<CheckedMember>& members() const { return members_; }
  [[nodiscard]] bool is_over() const;
  // Every member was checked, and is whole now.
  [[nodiscard]] bool has_passed() const;

 private:
  struct Course {
    repair::Report first;  // has the numbers of the passes that count
    repair::Report last;
    Clock::time_point heard_at;
    bool has_begun = false;
    bool was_damaged = false;
    bool was_mended = false;
    std::string damage;
    // How its passes have ended. It stays so, whatever later passes or restarts do.
    CheckResult passes = CheckResult::running;
  };

  void on_report(const repair::Report& report, Course& course, CheckedMember& member) const;
  [[nodiscard]] CheckResult judge_passes(const repair::Report& report, const Course& course) const;
  [[nodiscard]] std::string text_of_passes(const Course& course) const;

  Clock::duration silence_max_;
  std::vector<CheckedMember> members_;
  std::vector<Course> courses_;  // of members_, in their order
};

}  // namespace whitewater::cli
