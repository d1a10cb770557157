// What `whitewater doctor` prints: the findings of members that answered, and, for one that did not, what can be said
// without it. Pure text in, text out; doctor.cpp asks the members.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "discovery/candidate.hpp"
#include "options/options.hpp"
#include "status/doctor.hpp"

namespace whitewater::cli {

// Its name is empty if no member has answered.
struct DoctorReport : status::Diagnosis {
  std::string endpoint;

  [[nodiscard]] bool has_problem() const;
};

// Why there was no answer.
struct Silence {
  std::string problem;
  bool is_explained = false;  // it has its next step, and the member may be well
};

// nullopt: the body is not a member's report.
[[nodiscard]] std::optional<DoctorReport> parse_doctor(std::string endpoint, std::string_view body);
// The report for a member that does not answer. It says so, and if `endpoint` is this machine's or pod's own, also what
// a member in this process's environment would do. `place` is where that would look for peers.
[[nodiscard]] DoctorReport report_of_silence(const base::HostPort& endpoint, const Silence& silence,
                                             const options::LoadedOptions& loaded, const std::string& place);

[[nodiscard]] std::string format_doctor(const std::vector<DoctorReport>& reports);
// [{"endpoint":…,"name":…,"address":…,"ready":…,"findings":[…]},…], as the members' own.
[[nodiscard]] std::string doctor_as_json(const std::vector<DoctorReport>& reports);

}  // namespace whitewater::cli
