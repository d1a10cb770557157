// "Sealed" text ends with a `checksum` line that holds the CRC-32C of all preceding bytes. The small state files in the
// data directory use this format. The functions do no I/O.
#pragma once

#include <fmt/format.h>

#include <optional>
#include <string>
#include <string_view>

#include "base/crc32c.hpp"

namespace whitewater::runtime {

[[nodiscard]] inline std::string sealed(const std::string& text) {
  const std::uint32_t checksum = base::crc32c(text);
  return text + fmt::format("checksum {:08x}\n", checksum);
}

// Returns the text before the checksum line, or nullopt if the checksum is missing or wrong.
[[nodiscard]] inline std::optional<std::string_view> unsealed(std::string_view text) {
  constexpr std::size_t seal_bytes = 18;  // The length of "checksum 01234567" plus a newline.
  if (text.size() < seal_bytes) return std::nullopt;
  const std::string_view content = text.substr(0, text.size() - seal_bytes);
  if (sealed(std::string(content)) != text) return std::nullopt;
  return content;
}

}  // namespace whitewater::runtime
