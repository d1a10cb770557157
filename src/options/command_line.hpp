// Parses a command line with CLI11, but prevents a flag from consuming the next flag as its value. On its own, CLI11
// treats `--zone=` as `--zone` and takes whatever argument follows as the value. A script with an unset variable would
// then lose its next flag. This file does no I/O.
#pragma once

#include <CLI/CLI.hpp>
#include <algorithm>
#include <span>
#include <string>
#include <vector>

namespace whitewater::options {

// Returns the option called `name` in `command` or one of its parent commands, or null if there is none.
[[nodiscard]] inline const CLI::Option* find_option(const CLI::App* command, const std::string& name) {
  for (; command != nullptr; command = command->get_parent()) {
    if (const CLI::Option* option = command->get_option_no_throw(name)) return option;
  }
  return nullptr;
}

// Parses `arguments` into `app`, and treats `--name=` as an empty value. Throws CLI::ParseError if the command line is
// invalid. `--name --other` is invalid if `--name` needs a value.
inline void parse_command_line(CLI::App& app, std::span<const std::string> arguments) {
  std::vector<std::string> line;
  const CLI::App* command = &app;
  auto next = arguments.begin();
  while (next != arguments.end() && *next != "--") {
    const std::string& argument = line.emplace_back(*next++);
    const auto named = command->get_subcommands([&](const CLI::App* one) { return one->check_name(argument); });
    if (!named.empty()) command = named.front();
    const bool is_empty = argument.starts_with("--") && argument.find('=') == argument.size() - 1;
    const std::string name = argument.substr(0, argument.size() - (is_empty ? 1 : 0));
    const CLI::Option* option = name.starts_with('-') ? find_option(command, name) : nullptr;
    if (option == nullptr) continue;
    const bool takes_value = option->get_items_expected_max() > 0;
    if (is_empty && !takes_value) throw CLI::ArgumentMismatch(name + ": write true or false behind the =");
    if (is_empty) {
      line.back() = name;
      line.emplace_back();
    } else if (takes_value && next != arguments.end()) {
      if (next->starts_with("--")) {
        throw CLI::ArgumentMismatch(
            std::string(name)
                .append(": needs a value, and a flag follows. A value that begins with -- is written ")
                .append(name)
                .append("=VALUE"));
      }
      line.push_back(*next++);
    }
  }
  line.insert(line.end(), next, arguments.end());
  std::ranges::reverse(line);  // CLI11 expects the arguments in reverse order.
  app.parse(line);
}

}  // namespace whitewater::options
