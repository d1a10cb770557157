// Formats the output of the `whitewater standby` commands. Does no I/O.
#pragma once

#include <string>

#include "status/standby.hpp"

namespace whitewater::cli {

[[nodiscard]] std::string format_standby(const status::StandbyReport& report);
[[nodiscard]] std::string format_comparison(const status::ComparedPage& all);
// Returns the output of `standby promote --dry-run` for a check that has passed.
[[nodiscard]] std::string format_dry_run(const status::StandbyLeader& check, bool is_forced);
// `standby promote` first checks that the standby can safely take over from its source cluster. Returns why that check
// failed and what to do next, or an empty string if it passed.
[[nodiscard]] std::string format_failed_check(const status::StandbyLeader& check, bool accepts_clients);
// Returns the output of `standby promote` after the standby has taken over from its source cluster. It ends with the
// operator's next steps. `check` holds the findings of the preceding safety check, and is empty if this run of the
// command skipped it.
[[nodiscard]] std::string format_promotion(const status::StandbyReport& report, const status::StandbyLeader& check);

}  // namespace whitewater::cli
