// Runs a child process with additional environment variables, and waits for it to exit. The child is an editor, or the
// user's command for `watch` or `lock`.
#pragma once

#include <string>
#include <utility>
#include <vector>

namespace whitewater::cli {

struct ChildEnd {
  int exit = 0;  // The child's exit code. It is 255 if a signal killed the child, and 1 if it could not be started.
  std::string problem;  // The error message, which is empty if the exit code is 0.
};

// Runs `command` with `variables` added to its environment, and waits for it to exit. The child inherits stdout and
// stderr. It inherits stdin if `shares_input` is set, and otherwise reads from /dev/null.
[[nodiscard]] ChildEnd run_child(const std::vector<std::string>& command,
                                 const std::vector<std::pair<std::string, std::string>>& variables,
                                 bool shares_input = false);

}  // namespace whitewater::cli
