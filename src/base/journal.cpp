#include "base/journal.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>

namespace whitewater::base {
namespace {

// Returns whether `descriptor` is connected to systemd's journal. It compares the device and inode with JOURNAL_STREAM,
// because a child process inherits that variable even if its output is redirected.
bool is_journal(int descriptor) {
  const char* stream = std::getenv("JOURNAL_STREAM");
  struct stat file{};
  return stream != nullptr && ::fstat(descriptor, &file) == 0 &&
         stream == std::to_string(file.st_dev) + ":" + std::to_string(file.st_ino);
}

std::string_view journal_prefix(LogLevel level) {
  switch (level) {
    case LogLevel::debug:
      return "<7>";
    case LogLevel::info:
      return "<6>";
    case LogLevel::warn:
      return "<4>";
    case LogLevel::error:
      break;
  }
  return "<3>";
}

}  // namespace

std::string with_priority(int descriptor, LogLevel level, std::string_view lines) {
  if (!is_journal(descriptor)) return std::string(lines);
  std::string marked;
  while (!lines.empty()) {
    const std::size_t bytes = std::min(lines.find('\n'), lines.size() - 1) + 1;
    marked.append(journal_prefix(level)).append(lines.substr(0, bytes));
    lines.remove_prefix(bytes);
  }
  return marked;
}

void print_to_stderr(LogLevel level, std::string_view lines) {
  std::fputs(with_priority(STDERR_FILENO, level, lines).c_str(), stderr);
}

}  // namespace whitewater::base
