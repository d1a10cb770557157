// Formats the output of the `whitewater standby` commands. Does no I/O.
#pragma once

#include <string>

#include "status/standby.hpp"

namespace whitewater::cli {

[[nodiscard]] std::string format_standby(const status::StandbyReport& report);
[[nodiscard]] std::string format_comparison(const status::ComparedPage& all);
// Returns the output of `standby promote --dry-run` for a check that has passed.
[[nodiscard]] std::string format_dry_run(const status::StandbyLeader& check, bool is_forced);
// Returns why the check before a promotion failed and what to do next, or an empty string if the check passed.
[[nodiscard]] std::string format_failed_check(const status::StandbyLeader& check, bool accepts_clients);
// Returns the message for a completed promotion, which ends with the operator's next steps. `check` is empty unless
// this run of the command performed the check before the promotion.
[[nodiscard]] std::string format_promotion(const status::StandbyReport& report, const status::StandbyLeader& check);

}  // namespace whitewater::cli
