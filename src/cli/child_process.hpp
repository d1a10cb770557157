// Runs the command that watch and lock were given, or an editor, with more environment variables, until it ends.
#pragma once

#include <string>
#include <utility>
#include <vector>

namespace whitewater::cli {

struct ChildEnd {
  int exit = 0;         // 255 if a signal ended it, 1 if it was not started
  std::string problem;  // "" with exit code 0
};

// stdin is empty unless `shares_input`; stdout and stderr are those of this process.
[[nodiscard]] ChildEnd run_child(const std::vector<std::string>& command,
                                 const std::vector<std::pair<std::string, std::string>>& variables,
                                 bool shares_input = false);

}  // namespace whitewater::cli
