#include "cli/output.hpp"

#include <cstdio>

#include "base/journal.hpp"

namespace whitewater::cli {

bool print(const std::string& text) {
  return std::fwrite(text.data(), 1, text.size(), stdout) == text.size() && std::fflush(stdout) == 0;
}

int finish(const Line& line, const std::string& text) {
  if (print(text)) return 0;
  return line.is_etcdctl() ? int{EtcdctlExit::error} : int{CliExit::failure};
}

int complain(int exit, const std::string& text) {
  base::print_to_stderr(exit == 0 ? base::LogLevel::info : base::LogLevel::error, "whitewater: " + text + "\n");
  return exit;
}

int show(const CliText& text) {
  if (text.is_error) {
    base::print_to_stderr(base::LogLevel::error, text.text);
    return text.exit;
  }
  std::fputs(text.text.c_str(), stdout);
  return 0;
}

}  // namespace whitewater::cli
