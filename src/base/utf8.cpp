#include "base/utf8.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/text.hpp"

namespace whitewater::base {
namespace {

struct Character {
  std::string_view bytes;
  // The code point, or nullopt if `bytes` is a single byte that is not valid UTF-8.
  std::optional<std::uint32_t> point;
};

// Removes the first character from `text`, which must not be empty, and returns it.
Character take_character(std::string_view& text) {
  const std::size_t size = static_cast<unsigned char>(text.front()) < 0x80 ? 1 : utf8_sequence_length(text);
  const std::string_view bytes = text.substr(0, std::max<std::size_t>(size, 1));
  text.remove_prefix(bytes.size());
  return {bytes, size == 0 ? std::nullopt : std::optional(code_point_of(bytes))};
}

std::string as_hex_escapes(std::string_view bytes) {
  return hex_escaped(bytes, [](unsigned char) { return false; });
}

// Returns whether `point` is an ASCII or Latin-1 control character, or a bidirectional control that changes the
// direction of text.
bool is_control(std::uint32_t point) {
  return point < 0x20 || (point >= 0x7F && point < 0xA0) || (point >= 0x202A && point <= 0x202E) ||
         (point >= 0x2066 && point <= 0x2069);
}

}  // namespace

std::size_t utf8_sequence_length(std::string_view text) {
  const auto byte = [&text](std::size_t i) -> unsigned {
    // Past the end, return 0, which is never a continuation byte.
    return i < text.size() ? static_cast<unsigned char>(text[i]) : 0;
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
    const auto [bytes, point] = take_character(key);
    text += point && bytes != "\\" && is_printable(*point) ? std::string(bytes) : as_hex_escapes(bytes);
  }
  return text;
}

std::string escape_controls(std::string_view text, std::string_view kept) {
  std::string out;
  while (!text.empty()) {
    const auto [bytes, point] = take_character(text);
    const bool is_plain = point && (!is_control(*point) || kept.find(bytes) != std::string_view::npos);
    out += is_plain ? std::string(bytes) : as_hex_escapes(bytes);
  }
  return out;
}

std::string printable_json(std::string_view json) {
  std::string out;
  while (!json.empty()) {
    const auto [bytes, decoded] = take_character(json);
    const std::uint32_t point = decoded.value_or(0xFFFF);
    // Characters above U+FFFF stay unescaped, because JSON would need a surrogate pair, which YAML parsers do not
    // accept. None of them is a control character.
    if (point < 0x7F || point > 0xFFFF || is_printable(point)) {
      out += bytes;
      continue;
    }
    out += "\\u";
    for (int shift = 12; shift >= 0; shift -= 4) out += std::string_view("0123456789abcdef")[(point >> shift) & 0xF];
  }
  return out;
}

bool is_text(std::string_view value) {
  while (!value.empty()) {
    if (take_character(value).point.value_or(0) == 0) return false;
  }
  return true;
}

}  // namespace whitewater::base
