// What a member says of the memory that its clients hold: readiness, and the facts for `doctor`. Functions of the
// parts; reactor thread. The shares themselves enforce their bounds.
#pragma once

#include "net/reactor.hpp"
#include "status/doctor.hpp"

namespace whitewater::server {

struct Parts;

// Keeps Condition::overload up to date, until cancelled.
net::Awaitable<void> watch_overload(Parts* parts);
[[nodiscard]] status::DoctorInput::Clients client_facts(const Parts& parts);

}  // namespace whitewater::server
