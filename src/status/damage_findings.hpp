// What `whitewater doctor` says about damage: the condition of each member with its next step, recent repairs, and the
// age of the last scrub. `whitewater check` uses the same words. No step here may destroy a last copy. Pure, any thread;
// the facts come with DoctorInput.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "status/doctor.hpp"

namespace whitewater::status {

inline constexpr const char* damage_subject = "damage";

// For the operator: a member that serves with a damaged log file reports `whole`, and is being mended.
[[nodiscard]] repair::Condition condition_of(const repair::Report& report);
// Of a member that is not whole: what is damaged, and what the repair does or lacks.
[[nodiscard]] std::string damage_text(const repair::Report& report);
[[nodiscard]] std::string damage_step(const repair::Report& report);

// All but this member's own damage, which is a health check that fails.
void add_damage(const DoctorInput& input, std::vector<Finding>& findings);

}  // namespace whitewater::status
