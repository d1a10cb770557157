// The command lines of the commands that etcdctl has under the same name, from watch to role: its arguments, its flags and
// its exit codes for a wrong line. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "cli/arguments.hpp"

namespace whitewater::cli {

// etcdctl's exit codes.
enum class EtcdctlExit : int {
  ok = 0,
  error = 1,        // refused, a flag that does not exist, or no answer
  connection = 2,   // lease timetolive, list and keep-alive: no answer, or refused
  input = 3,        // the text on standard input is wrong
  feature = 4,      // a flag has a value that is not known
  interrupted = 5,  // the server ended the watch
  usage = 128,      // wrong arguments
};

// nullopt: the line is about another command.
[[nodiscard]] std::optional<std::variant<CliCommand, CliText>> parse_etcdctl_command(
    const std::vector<std::string>& arguments, const std::map<std::string, std::string>& environment);

// What one line of `watch --interactive` asks for, taken apart as the arguments of `watch` are. `words` begins with "watch".
[[nodiscard]] std::variant<CliCommand, CliText> parse_watch_words(const std::vector<std::string>& words);

}  // namespace whitewater::cli
