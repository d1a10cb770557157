#include "cli/child_process.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstring>
#include <string_view>

#include "cli/quoted_text.hpp"

namespace whitewater::cli {
namespace {

std::vector<std::string> child_environment(const std::vector<std::pair<std::string, std::string>>& variables) {
  std::vector<std::string> environment;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text(*entry);
    bool is_replaced = false;
    for (const auto& [name, value] : variables) is_replaced = is_replaced || text.starts_with(name + "=");
    if (!is_replaced) environment.emplace_back(text);
  }
  for (const auto& [name, value] : variables) environment.push_back(name + "=" + value);
  return environment;
}

std::vector<char*> pointers_to(std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  for (std::string& text : texts) pointers.push_back(text.data());
  pointers.push_back(nullptr);
  return pointers;
}

// Truncates each string at its first zero byte. A stored value may contain zero bytes, but the kernel takes C strings.
void cut_at_zero(std::vector<std::string>& texts) {
  for (std::string& text : texts) text.resize(std::strlen(text.c_str()));
}

}  // namespace

ChildEnd run_child(const std::vector<std::string>& command,
                   const std::vector<std::pair<std::string, std::string>>& variables, bool shares_input) {
  std::vector<std::string> arguments = command;
  std::vector<std::string> environment = child_environment(variables);
  cut_at_zero(environment);
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  if (!shares_input) ::posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  pid_t child = 0;
  const int code = ::posix_spawnp(&child, arguments.front().c_str(), &files, nullptr, pointers_to(arguments).data(),
                                  pointers_to(environment).data());
  ::posix_spawn_file_actions_destroy(&files);
  if (code != 0) return {1, quote(command.front()) + " cannot be started: " + std::strerror(code)};
  int status = 0;
  while (::waitpid(child, &status, 0) < 0) {
    if (errno != EINTR) return {1, quote(command.front()) + ": " + std::strerror(errno)};
  }
  if (WIFSIGNALED(status)) {
    return {255, quote(command.front()) + " was ended by signal " + std::to_string(WTERMSIG(status))};
  }
  const int exit = WEXITSTATUS(status);
  return {exit, exit == 0 ? "" : quote(command.front()) + " ended with exit code " + std::to_string(exit)};
}

}  // namespace whitewater::cli
