// Defines and parses the flags that all client commands share, and adds them to command definitions. Does no I/O.
#pragma once

#include "cli/command.hpp"

namespace whitewater::cli {

[[nodiscard]] Flags client_flags();
// Returns the --write-out flag, for the commands that also exist in etcdctl.
[[nodiscard]] Flag write_out_flag();
[[nodiscard]] Flag& flag_in(Flags& flags, std::string_view name);

// These two functions return `command` with the shared client flags inserted before its own flags. etcdctl_command()
// also adds --write-out and selects etcdctl's exit codes.
[[nodiscard]] Command client_command(Command command);
[[nodiscard]] Command etcdctl_command(Command command);
// Like etcdctl_command(), for a command that runs until it is stopped. Its help says that --timeout is per request.
[[nodiscard]] Command long_etcdctl_command(Command command);

// Sets `line.target` and `line.output` from the client flags that the command has. If a value is invalid, throws
// WrongLine with the name of the flag or environment variable.
void read_client_flags(Line& line);

}  // namespace whitewater::cli
