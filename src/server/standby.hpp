// Gives a standby::Member what it needs of the process, and its metrics. The replica's thread.
#pragma once

#include <memory>

#include "standby/loop/member.hpp"

namespace whitewater::server {

struct Parts;

// There is a replica.
[[nodiscard]] std::unique_ptr<standby::Member> make_standby(Parts& parts);
// Also before there is a replica.
[[nodiscard]] status::StandbyReport standby_report(const Parts& parts);
void add_standby_metrics(Parts& parts);

}  // namespace whitewater::server
