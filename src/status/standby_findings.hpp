// The findings of `doctor` about a standby cluster. The code does no I/O.
#pragma once

#include <vector>

#include "status/doctor.hpp"

namespace whitewater::status {

inline constexpr const char* standby_subject = "standby";
// The next step that `doctor` recommends on a source cluster that its standby has fenced.
inline constexpr std::string_view fence_step =
    "`whitewater standby status` at the standby tells whether it has taken over. If so, stop this cluster. Only if "
    "not, `whitewater alarm disarm` lifts the fence";

void add_standby(const DoctorInput& in, std::vector<Finding>& findings);

}  // namespace whitewater::status
