// The findings of `doctor` about sick members, which still run but are, for example, slow or partitioned. They cover
// this member and its peers. The code does no I/O.
#pragma once

#include <vector>

#include "status/doctor.hpp"

namespace whitewater::status {

void add_sickness(const DoctorInput& input, std::vector<Finding>& findings);

}  // namespace whitewater::status
