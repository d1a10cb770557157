// Shell completion, from the tables of commands and options. The shells' scripts only pass the line to the executable,
// so they are the same for every version. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/parser.hpp"

namespace whitewater::cli {

struct Completion {
  std::string word;
  std::string help;  // one line
};

// What the last of `words` may become; it may be empty. `words` lacks the program's name. Without a result the shell
// offers files.
[[nodiscard]] std::vector<Completion> complete(const CommandTable& table, const Words& words);

// Nothing for a shell that is not known.
[[nodiscard]] std::optional<std::string_view> completion_script(std::string_view shell);

}  // namespace whitewater::cli
