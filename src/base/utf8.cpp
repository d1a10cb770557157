#include "base/utf8.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"

namespace whitewater::base {

std::size_t utf8_sequence_length(std::string_view text) {
  const auto byte = [&text](std::size_t i) -> unsigned {
    return i < text.size() ? static_cast<unsigned char>(text[i]) : 0;  // 0 is never a continuation byte
  };
  const auto continues = [&byte](std::size_t i) { return (byte(i) & 0xc0) == 0x80; };
  const unsigned lead = byte(0);
  if (lead >= 0xc2 && lead <= 0xdf) return continues(1) ? 2 : 0;
  if (lead >= 0xe0 && lead <= 0xef) {
    const unsigned low = lead == 0xe0 ? 0xa0 : 0x80;
    const unsigned high = lead == 0xed ? 0x9f : 0xbf;
    return byte(1) >= low && byte(1) <= high && continues(2) ? 3 : 0;
  }
  if (lead >= 0xf0 && lead <= 0xf4) {
    const unsigned low = lead == 0xf0 ? 0x90 : 0x80;
    const unsigned high = lead == 0xf4 ? 0x8f : 0xbf;
    return byte(1) >= low && byte(1) <= high && continues(2) && continues(3) ? 4 : 0;
  }
  return 0;
}

std::uint32_t code_point_of(std::string_view sequence) {
  const auto lead = static_cast<unsigned char>(sequence.front());
  std::uint32_t point = sequence.size() == 1 ? lead : lead & (0x7fU >> sequence.size());
  for (const char c : sequence.substr(1)) point = (point << 6) | (static_cast<unsigned char>(c) & 0x3fU);
  return point;
}

bool is_printable(std::uint32_t point) {
  static constexpr std::pair<std::uint32_t, std::uint32_t> unprintable[] = {
      {0x00, 0x1F},     {0x7F, 0xA0},     {0xAD, 0xAD},     {0x1680, 0x1680},   {0x180E, 0x180E},
      {0x2000, 0x200F}, {0x2028, 0x202F}, {0x205F, 0x206F}, {0x3000, 0x3000},   {0xE000, 0xF8FF},
      {0xFEFF, 0xFEFF}, {0xFFF0, 0xFFFB}, {0xFFFE, 0xFFFF}, {0xE0000, 0xE00FF}, {0xF0000, 0x10FFFF}};
  return std::ranges::none_of(unprintable,
                              [&](const auto& range) { return point >= range.first && point <= range.second; });
}

std::string key_text(std::string_view key) {
  std::string text;
  while (!key.empty()) {
    const std::size_t size = static_cast<unsigned char>(key.front()) < 0x80 ? 1 : utf8_sequence_length(key);
    const std::string_view sequence = key.substr(0, std::max<std::size_t>(size, 1));
    const bool is_plain = size != 0 && sequence != "\\" && is_printable(code_point_of(sequence));
    text += is_plain ? std::string(sequence) : hex_escaped(sequence, [](unsigned char) { return false; });
    key.remove_prefix(sequence.size());
  }
  return text;
}

}  // namespace whitewater::base
