// The table of all commands of the `whitewater` executable, and the function that runs a command. Commands run on the
// calling thread with blocking sockets and start no event loop, so they also work where io_uring is not allowed.
#pragma once

#include "cli/parser.hpp"

namespace whitewater::cli {

[[nodiscard]] const CommandTable& command_table();

// Parses and runs a command line, and returns the exit code. `arguments` does not include the program's name.
[[nodiscard]] int run_command_line(const Words& arguments, const Process& process);

// Returns a Process that reads this process's environment and options. The caller must fill in the functions that need
// a reactor (an event loop).
[[nodiscard]] Process this_process();

}  // namespace whitewater::cli
