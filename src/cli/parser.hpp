// The parser of all commands: finds the command in the table, takes its line apart by its row, and writes its help.
// Pure: nothing is read or printed. What the values mean is checked by the command. Only parser.cpp includes CLI11.
#pragma once

#include <span>
#include <string>
#include <variant>

#include "cli/command.hpp"

namespace whitewater::cli {

// Answered without running a command: help was asked for, or the line is wrong.
struct CliText {
  bool is_error = false;
  std::string text;
  int exit = CliExit::usage;  // of an error
};

struct CommandTable {
  Commands commands;
  std::string overview;  // the text of `whitewater --help`
};

// `arguments` without the program's name. The Line points into the table.
[[nodiscard]] std::variant<Line, CliText> parse_line(const CommandTable& table, Words arguments,
                                                     const Process& process);

// Where the command's name is. Flags may stand before it, as with etcdctl. Only those of the client have their value in
// the next word.
[[nodiscard]] std::size_t name_position(const Words& arguments);

// The line of one command: what stands `behind` its name, and the flags `before` it. Throws WrongLine.
[[nodiscard]] Line parse_arguments(const Command& command, std::span<const std::string> behind,
                                   const Process& process = {}, std::span<const std::string> before = {});
[[nodiscard]] std::string help_of(const Command& command, const Process& process);
// The message on stderr, and the exit code.
[[nodiscard]] CliText text_of(const WrongLine& wrong, const Command& command);

}  // namespace whitewater::cli
