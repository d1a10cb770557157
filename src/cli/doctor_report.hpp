// Builds the output of `whitewater doctor`: the findings of each member that answered, and a local diagnosis for each
// member that did not. This code does no I/O; status_commands.cpp sends the requests.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "discovery/candidate.hpp"
#include "options/options.hpp"
#include "status/doctor.hpp"

namespace whitewater::cli {

// The diagnosis for one endpoint. The inherited `name` is empty if no member answered there.
struct DoctorReport : status::Diagnosis {
  std::string endpoint;

  [[nodiscard]] bool has_problem() const;
};

// Describes why an endpoint did not answer.
struct Silence {
  std::string problem;
  // Whether `problem` names a specific cause and its fix, as for a rejected TLS certificate. `doctor` then reports a
  // connection problem, instead of suggesting that the member is down.
  bool is_explained = false;
};

// Parses a member's response to `doctor`. Returns nullopt if the body is not such a report.
[[nodiscard]] std::optional<DoctorReport> parse_doctor(std::string endpoint, std::string_view body);
// Returns the `doctor` report for an endpoint that does not answer. If `endpoint` is on this machine or in this pod,
// the report also describes the local server options (`loaded`). `place` says where a server with these options would
// look for peers.
[[nodiscard]] DoctorReport report_of_silence(const base::HostPort& endpoint, const Silence& silence,
                                             const options::LoadedOptions& loaded, const std::string& place);

[[nodiscard]] std::string format_doctor(const std::vector<DoctorReport>& reports);
// Returns the reports in the members' own JSON format, with the endpoint added:
// [{"endpoint":…,"name":…,"address":…,"ready":…,"findings":[…]},…]
[[nodiscard]] std::string doctor_as_json(const std::vector<DoctorReport>& reports);

}  // namespace whitewater::cli
