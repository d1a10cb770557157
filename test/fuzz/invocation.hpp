// An input as the start of a program: one argument or variable on each line, and after the first empty line its file.
#pragma once

#include <map>
#include <sstream>

#include "fuzz/fuzz.hpp"

namespace whitewater::fuzz {

inline std::vector<std::string> lines_of(std::string_view text) {
  std::istringstream stream{std::string(text)};
  std::vector<std::string> lines;
  for (std::string line; std::getline(stream, line);) lines.push_back(line);
  return lines;
}

struct Invocation {
  explicit Invocation(std::string_view text) {
    const std::size_t end = std::min(text.find("\n\n"), text.size());
    for (const std::string& line : lines_of(text.substr(0, end))) {
      const std::size_t equals = line.find('=');
      if (line.starts_with('-') || equals == std::string::npos) {
        arguments.push_back(line);
      } else {
        environment.emplace(line.substr(0, equals), line.substr(equals + 1));
      }
    }
    file = text.substr(end);
  }

  std::vector<std::string> arguments;
  std::map<std::string, std::string> environment;
  std::string file;
};

}  // namespace whitewater::fuzz
