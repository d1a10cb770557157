// The commands `completion` and `manual`, which describe the other commands. The release packages ship their output.
#include "cli/commands.hpp"
#include "cli/completion.hpp"
#include "cli/families.hpp"
#include "cli/man_page.hpp"
#include "cli/output.hpp"
#include "runtime/version.hpp"

namespace whitewater::cli {
namespace {

int run_completion(const Line& line) {
  const auto script = completion_script(line.words[0]);
  if (!script) throw is_not("SHELL", line.words[0], "bash, zsh or fish");
  if (line.child.empty()) return finish(line, std::string(*script));
  std::string text;
  for (const Completion& one : complete(command_table(), Words(line.child.begin() + 1, line.child.end()))) {
    text.append(one.word).append("\t").append(one.help).append("\n");
  }
  return finish(line, text);
}

int run_manual(const Line& line) { return finish(line, man_page(command_table(), runtime::version_number())); }

}  // namespace

Commands help_commands() {
  return {
      {"completion",
       "Prints the script that completes commands and flags in a shell.",
       "Example:\n  source <(whitewater completion bash)",
       run_completion,
       {{"SHELL", "bash, zsh or fish"}, {"[-- COMMAND...]", "for that script: the line whose last word it completes"}}},
      {"manual", "Prints the man page.", "Example:\n  whitewater manual | man -l -", run_manual}};
}

}  // namespace whitewater::cli
