// These functions connect a standby::Member to the rest of the process, and register its metrics. They run on the
// replica's thread.
#pragma once

#include <memory>

#include "standby/loop/member.hpp"

namespace whitewater::server {

struct Parts;

// Creates the component that follows a source cluster. The replica must already exist.
[[nodiscard]] std::unique_ptr<standby::Member> make_standby(Parts& parts);
// Returns the member's standby status. It may be called before the replica exists.
[[nodiscard]] status::StandbyReport standby_report(const Parts& parts);
void add_standby_metrics(Parts& parts);

}  // namespace whitewater::server
