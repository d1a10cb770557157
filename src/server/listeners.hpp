// Binds a member's addresses, and sets who gets in at each of them.
#pragma once

#include <vector>

#include "status/doctor.hpp"

namespace whitewater::server {

struct Parts;

// Called once, when the gateways exist. Throws FatalError for an address or a certificate that cannot be used.
void make_listeners(Parts& parts);
// Who gets in at each address, as of now.
[[nodiscard]] std::vector<status::DoctorInput::Listener> listener_facts(const Parts& parts);

}  // namespace whitewater::server
