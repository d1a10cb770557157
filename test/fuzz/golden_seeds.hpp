// The golden files as seeds.
#pragma once

#include <filesystem>
#include <fstream>

#include "fuzz/fuzz.hpp"

namespace whitewater::fuzz {

// `name` is a file of test/golden.
inline std::vector<std::string> golden_lines(const std::string& name) {
  std::ifstream file(std::filesystem::path(__FILE__).parent_path().parent_path() / "golden" / name);
  std::vector<std::string> lines;
  for (std::string line; std::getline(file, line);) lines.push_back(line);
  WW_ASSERT_MSG(!lines.empty(), "a golden file is missing");
  return lines;
}

}  // namespace whitewater::fuzz
