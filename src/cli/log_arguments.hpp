// The command line of `whitewater log dump`. Pure.
#pragma once

#include <cstdint>
#include <limits>
#include <string>
#include <variant>
#include <vector>

#include "cli/common_flags.hpp"

namespace whitewater::cli {

struct LogDumpCommand {
  std::string data_dir;
  std::uint64_t from_index = 0;  // 0: the oldest entry
  std::uint64_t to_index = std::numeric_limits<std::uint64_t>::max();
  bool is_json = false;
};

// `arguments`: those behind "log". `data_dir`: the directory that a member would use without a flag.
[[nodiscard]] std::variant<LogDumpCommand, CliText> parse_log_command(const std::vector<std::string>& arguments,
                                                                      const std::string& data_dir);

}  // namespace whitewater::cli
