// The findings of `whitewater doctor` about damaged data: each member's condition and the next step for it, recent
// repairs, and the age of the last scrub. `whitewater check` prints the same texts. No step that is recommended here
// may destroy the last copy of any data. The functions read only their arguments, do no I/O, and may run on any thread.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "status/doctor.hpp"

namespace whitewater::status {

inline constexpr const char* damage_subject = "damage";

// Returns the condition to show to the operator. A member that keeps serving with a damaged log file reports itself as
// intact (`whole`), but this function returns `mending` (being repaired) for it.
[[nodiscard]] repair::Condition condition_of(const repair::Report& report);
// Describes what is damaged on a member, and what the repair is doing or waiting for. `report` must come from a damaged
// member.
[[nodiscard]] std::string damage_text(const repair::Report& report);
[[nodiscard]] std::string damage_step(const repair::Report& report);

// Adds the findings about damage, repairs and the scrub. Damage that makes this member unready is left out, because it
// is already reported as a failed health check.
void add_damage(const DoctorInput& input, std::vector<Finding>& findings);

}  // namespace whitewater::status
