// The JSON encoding of the members' damage reports. This JSON is the response of /whitewater/check, and is also part of
// the cluster overview. The server's encoder and the parser in `whitewater check` share one list of fields. A report
// contains file names, offsets and revisions, but never a key. The functions do no I/O and may run on any thread.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "repair/report.hpp"

namespace whitewater::status {

// A POST to this path starts a scrub and a comparison of the stores on every member. A GET only returns the members'
// damage reports.
inline constexpr std::string_view check_path = "/whitewater/check";

// Returns the enumerator's name as it appears in JSON and in metric labels.
[[nodiscard]] std::string_view describe(repair::Condition condition);
[[nodiscard]] std::string_view describe(repair::Part part);

// Encodes the reports as a JSON array without a trailing newline:
// [{"id":…,"name":…,"earlier_version":…,"report":{"condition":…,"damage":…,"scrub":{…},…}},…]
// The key "report" is omitted for a member that has not reported.
[[nodiscard]] std::string encode_reports(std::span<const repair::MemberReport> members);
// Parses the output of encode_reports(), and returns nullopt if `body` is not a list of reports. Missing keys are read
// as empty, zero or false. A condition that this version does not know is read as `stuck`.
[[nodiscard]] std::optional<std::vector<repair::MemberReport>> parse_reports(std::string_view body);

}  // namespace whitewater::status
