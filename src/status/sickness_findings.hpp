// What `doctor` says of sick members: this one, and those that it has heard of. Pure.
#pragma once

#include <vector>

#include "status/doctor.hpp"

namespace whitewater::status {

void add_sickness(const DoctorInput& input, std::vector<Finding>& findings);

}  // namespace whitewater::status
