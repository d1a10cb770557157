// Parses a command line with CLI11 so that no flag swallows the next one. CLI11 alone reads `--zone=` as `--zone`, and
// takes any next argument for a value: with an unset variable, a script would lose the flag behind it. Pure.
#pragma once

#include <CLI/CLI.hpp>
#include <algorithm>
#include <span>
#include <string>
#include <vector>

namespace whitewater::options {

// The option of this name in a command or in the commands above it; null if there is none.
[[nodiscard]] inline const CLI::Option* find_option(const CLI::App* command, const std::string& name) {
  for (; command != nullptr; command = command->get_parent()) {
    if (const CLI::Option* option = command->get_option_no_throw(name)) return option;
  }
  return nullptr;
}

// `--name=` is the empty value. Throws CLI::ParseError, also for a separate value that begins with "--".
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
  std::ranges::reverse(line);  // CLI11 takes them from the back
  app.parse(line);
}

}  // namespace whitewater::options
