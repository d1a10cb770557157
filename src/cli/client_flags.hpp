// The flags that the client commands share, what they mean, and the rows of commands that have them. Pure.
#pragma once

#include "cli/command.hpp"

namespace whitewater::cli {

[[nodiscard]] Flags client_flags();
// For the commands that etcdctl has too.
[[nodiscard]] Flag write_out_flag();
[[nodiscard]] Flag& flag_in(Flags& flags, std::string_view name);

// Each returns the row with the client's flags before its own.
[[nodiscard]] Command client_command(Command command);
[[nodiscard]] Command etcdctl_command(Command command);
// One that runs until it is stopped.
[[nodiscard]] Command long_etcdctl_command(Command command);

// Fills in the target and the output of the line, as far as its command has these flags. Throws WrongLine, with the
// name of the flag or variable.
void read_client_flags(Line& line);

}  // namespace whitewater::cli
