#include "cli/output.hpp"

#include <cstdio>

namespace whitewater::cli {

bool print(const std::string& text) {
  return std::fwrite(text.data(), 1, text.size(), stdout) == text.size() && std::fflush(stdout) == 0;
}

int finish(const Line& line, const std::string& text) {
  if (print(text)) return 0;
  return line.is_etcdctl() ? int{EtcdctlExit::error} : int{CliExit::failure};
}

int complain(int exit, const std::string& text) {
  std::fprintf(stderr, "whitewater: %s\n", text.c_str());
  return exit;
}

int show(const CliText& text) {
  std::fputs(text.text.c_str(), text.is_error ? stderr : stdout);
  return text.is_error ? text.exit : 0;
}

}  // namespace whitewater::cli
