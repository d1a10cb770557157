#include "cli/output.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>

namespace whitewater::cli {
namespace {

// A child inherits the variable even if its output goes elsewhere, so the descriptor is compared with it.
bool is_journal(int descriptor) {
  const char* stream = std::getenv("JOURNAL_STREAM");
  struct stat file{};
  return stream != nullptr && ::fstat(descriptor, &file) == 0 &&
         stream == std::to_string(file.st_dev) + ":" + std::to_string(file.st_ino);
}

std::string_view journal_prefix(base::LogLevel level) {
  switch (level) {
    case base::LogLevel::debug:
      return "<7>";
    case base::LogLevel::info:
      return "<6>";
    case base::LogLevel::warn:
      return "<4>";
    case base::LogLevel::error:
      break;
  }
  return "<3>";
}

}  // namespace

std::string with_priority(int descriptor, base::LogLevel level, std::string_view lines) {
  if (!is_journal(descriptor)) return std::string(lines);
  std::string marked;
  while (!lines.empty()) {
    const std::size_t bytes = std::min(lines.find('\n'), lines.size() - 1) + 1;
    marked.append(journal_prefix(level)).append(lines.substr(0, bytes));
    lines.remove_prefix(bytes);
  }
  return marked;
}

void print_to_stderr(base::LogLevel level, std::string_view lines) {
  std::fputs(with_priority(STDERR_FILENO, level, lines).c_str(), stderr);
}

bool print(const std::string& text) {
  return std::fwrite(text.data(), 1, text.size(), stdout) == text.size() && std::fflush(stdout) == 0;
}

int finish(const Line& line, const std::string& text) {
  if (print(text)) return 0;
  return line.is_etcdctl() ? int{EtcdctlExit::error} : int{CliExit::failure};
}

int complain(int exit, const std::string& text) {
  print_to_stderr(exit == 0 ? base::LogLevel::info : base::LogLevel::error, "whitewater: " + text + "\n");
  return exit;
}

int show(const CliText& text) {
  text.is_error ? print_to_stderr(base::LogLevel::error, text.text) : (void)std::fputs(text.text.c_str(), stdout);
  return text.is_error ? text.exit : 0;
}

}  // namespace whitewater::cli
