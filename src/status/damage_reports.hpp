// The members' reports of damage as JSON: the answer of /whitewater/check, and a part of the overview. Written by the
// member that is asked, and read by `whitewater check`. One list of the fields serves both. A report names files, offsets
// and revisions, and no key. Pure, any thread.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "repair/report.hpp"

namespace whitewater::status {

// POST begins a scrub and a comparison on every member. GET only asks.
inline constexpr std::string_view check_path = "/whitewater/check";

// The enumerator's name, as JSON and the labels of metrics have it.
[[nodiscard]] std::string_view describe(repair::Condition condition);
[[nodiscard]] std::string_view describe(repair::Part part);

// [{"id":…,"name":…,"earlier_version":…,"report":{"condition":…,"damage":…,"scrub":{…},…}},…] without a newline. A member
// that has not reported has no "report".
[[nodiscard]] std::string encode_reports(std::span<const repair::MemberReport> members);
// Nothing for a body that is no such list. Missing keys read as empty, zero or false. A condition that this version does
// not know reads as stuck.
[[nodiscard]] std::optional<std::vector<repair::MemberReport>> parse_reports(std::string_view body);

}  // namespace whitewater::status
