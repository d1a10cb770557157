// The findings of `doctor` about access control: TLS for clients, TLS between members, and auth. The code does no I/O.
#pragma once

#include <vector>

#include "status/doctor.hpp"

namespace whitewater::status {

void add_security(const DoctorInput& input, std::vector<Finding>& findings);

}  // namespace whitewater::status
