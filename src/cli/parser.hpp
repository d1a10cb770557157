// The command line parser. It finds the command in the table, parses the arguments according to the command's
// definition, and generates help texts. It does no I/O. Each command validates the values of its own arguments. Only
// parser.cpp includes CLI11.
#pragma once

#include <span>
#include <string>
#include <variant>

#include "cli/command.hpp"

namespace whitewater::cli {

// A text to print instead of running a command: either the help that the user asked for, or a usage error.
struct CliText {
  bool is_error = false;
  std::string text;
  int exit = CliExit::usage;  // The exit code if `is_error` is set.
};

struct CommandTable {
  Commands commands;
  std::string overview;  // The text of `whitewater --help`.
};

// Parses a command line. `arguments` does not include the program's name. The returned Line points into `table`.
[[nodiscard]] std::variant<Line, CliText> parse_line(const CommandTable& table, Words arguments,
                                                     const Process& process);

// Returns the index of the command's name in `arguments`. As in etcdctl, flags may precede the name. Of these, only the
// shared client flags can take the next word as their value.
[[nodiscard]] std::size_t name_position(const Words& arguments);

// Parses the arguments of `command`. `behind` holds the words after the command's name, and `before` holds the flags
// before it. Throws WrongLine if they are invalid.
[[nodiscard]] Line parse_arguments(const Command& command, std::span<const std::string> behind,
                                   const Process& process = {}, std::span<const std::string> before = {});
[[nodiscard]] std::string help_of(const Command& command, const Process& process);
// Converts a usage error of `command` into the message for stderr and the exit code.
[[nodiscard]] CliText text_of(const WrongLine& wrong, const Command& command);

}  // namespace whitewater::cli
