// What `whitewater standby` prints. Pure.
#pragma once

#include <string>

#include "status/standby.hpp"

namespace whitewater::cli {

[[nodiscard]] std::string format_standby(const status::StandbyReport& report);
[[nodiscard]] std::string format_comparison(const status::ComparedPage& all);
// Of a check that has passed.
[[nodiscard]] std::string format_dry_run(const status::StandbyLeader& check, bool is_forced);
// Why a check has not passed, with the next step. Empty: it has.
[[nodiscard]] std::string format_failed_check(const status::StandbyLeader& check, bool accepts_clients);
// Ends with what the operator has to do. `check` is empty unless this command has made it.
[[nodiscard]] std::string format_promotion(const status::StandbyReport& report, const status::StandbyLeader& check);

}  // namespace whitewater::cli
