#include "cli/input.hpp"

#include <unistd.h>

#include <cstdio>
#include <utility>
#include <vector>

namespace whitewater::cli {

std::optional<std::string> read_standard_input() {
  std::string value;
  std::vector<char> chunk(64UL << 10);
  while (value.size() <= input_bytes_max) {
    const std::size_t got = std::fread(chunk.data(), 1, chunk.size(), stdin);
    value.append(chunk.data(), got);
    if (got < chunk.size()) return std::ferror(stdin) != 0 ? std::nullopt : std::optional(std::move(value));
  }
  return std::nullopt;
}

std::optional<std::string> next_input_line() {
  std::string line;
  while (line.size() <= input_bytes_max) {
    const int c = std::getchar();
    if (c == EOF) return std::nullopt;
    if (c == '\n') return line;
    line.push_back(static_cast<char>(c));
  }
  return std::nullopt;
}

std::optional<std::string> ask_hidden(const std::string& prompt) {
  const char* line = ::isatty(STDIN_FILENO) == 1 ? ::getpass(prompt.c_str()) : nullptr;
  return line == nullptr ? std::nullopt : std::optional<std::string>(line);
}

}  // namespace whitewater::cli
