// What `doctor` says about who gets in: the TLS of clients and of members, and auth. Pure.
#pragma once

#include <vector>

#include "status/doctor.hpp"

namespace whitewater::status {

void add_security(const DoctorInput& input, std::vector<Finding>& findings);

}  // namespace whitewater::status
