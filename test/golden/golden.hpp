// Golden files hold bytes and texts that other versions and other programs rely on. A changed line is a broken promise,
// unless it corrects a wrong result. WHITEWATER_REWRITE=1 writes the files instead of comparing them.
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <string_view>

#include "catch.hpp"

namespace whitewater::golden {

inline std::string hex(std::string_view bytes) {
  std::string text;
  for (const char byte : bytes) text += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  return text;
}

// `name` is a file beside this one.
inline void check(std::string_view name, const std::string& text) {
  const std::filesystem::path path = std::filesystem::path(__FILE__).replace_filename(name);
  if (std::getenv("WHITEWATER_REWRITE") != nullptr) std::ofstream(path) << text;
  std::ifstream file(path);
  std::istringstream lines(text);
  for (int number = 1; file || lines; ++number) {
    std::string recorded;
    std::string actual;
    std::getline(file, recorded);
    std::getline(lines, actual);
    INFO(path.string() << ":" << number);
    CHECK(actual == recorded);
    if (actual != recorded) return;
  }
}

}  // namespace whitewater::golden
