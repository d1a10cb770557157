// The table of all commands of the `whitewater` executable, and the function that runs one. Commands run on the calling
// thread with blocking sockets and start no reactor, so that they work where io_uring is refused.
#pragma once

#include "cli/parser.hpp"

namespace whitewater::cli {

[[nodiscard]] const CommandTable& command_table();

// `arguments` without the program's name. Returns the exit code.
[[nodiscard]] int run_command_line(const Words& arguments, const Process& process);

// With the environment and the options of this process. The caller adds what needs a reactor.
[[nodiscard]] Process this_process();

}  // namespace whitewater::cli
