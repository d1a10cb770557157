// Computes shell completions from the tables of commands and options, without I/O. The shell scripts only pass the
// command line to the executable, so they are the same for every version.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/parser.hpp"

namespace whitewater::cli {

struct Completion {
  std::string word;
  // A one-line description that the shell may show next to this completion.
  std::string help;
};

// Returns the completions of the last element of `words`, which may be an empty string. `words` does not include the
// program's name. If the result is empty, the shell offers file names.
[[nodiscard]] std::vector<Completion> complete(const CommandTable& table, const Words& words);

// Returns the completion script for `shell`, or nullopt if the shell is not supported.
[[nodiscard]] std::optional<std::string_view> completion_script(std::string_view shell);

}  // namespace whitewater::cli
