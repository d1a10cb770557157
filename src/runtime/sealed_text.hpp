// Text that ends with a line `checksum`: the CRC-32C of all bytes before it. For the notes of the data directory. Pure.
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

// The lines before the checksum; nothing when it is missing or wrong.
[[nodiscard]] inline std::optional<std::string_view> unsealed(std::string_view text) {
  constexpr std::size_t seal_bytes = 18;  // "checksum 01234567\n"
  if (text.size() < seal_bytes) return std::nullopt;
  const std::string_view content = text.substr(0, text.size() - seal_bytes);
  if (sealed(std::string(content)) != text) return std::nullopt;
  return content;
}

}  // namespace whitewater::runtime
