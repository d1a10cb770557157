// `whitewater doctor`: asks each endpoint's member how it is, and prints findings with next steps. For an endpoint that
// does not answer it says what to look at. Blocking; the calling thread. Judges nothing: the members do
// (status/doctor.hpp).
#pragma once

#include "cli/arguments.hpp"

namespace whitewater::cli {

// 0: no problem. 1: a problem. 3: an endpoint did not answer. Others as CliExit.
[[nodiscard]] int run_doctor_command(const CliCommand& command);

}  // namespace whitewater::cli
