// Texts as people and other programs write them: with blanks around them, and with ASCII letters in either case. Pure,
// any thread. Other letters have no case here.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace whitewater::base {

[[nodiscard]] constexpr char lower(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

[[nodiscard]] constexpr bool equals_ignoring_case(std::string_view left, std::string_view right) {
  return std::ranges::equal(left, right, [](char a, char b) { return lower(a) == lower(b); });
}

// Without the blanks around it, line ends among them.
[[nodiscard]] constexpr std::string_view trimmed(std::string_view text, std::string_view blanks = " \t\r\n") {
  const auto first = text.find_first_not_of(blanks);
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(blanks) - first + 1);
}

[[nodiscard]] inline bool is_digits(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

// The first key behind all keys with this prefix. Empty if there is none.
[[nodiscard]] inline std::string end_of_prefix(std::string prefix) {
  while (prefix.ends_with('\xff')) prefix.pop_back();
  if (!prefix.empty()) prefix.back() = static_cast<char>(static_cast<unsigned char>(prefix.back()) + 1);
  return prefix;
}

// For keys and names, which may hold any bytes: each byte that is not plain becomes \xNN.
[[nodiscard]] inline std::string hex_escaped(std::string_view text, bool (*is_plain)(unsigned char)) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    out += is_plain(byte) ? std::string{c} : std::string{'\\', 'x', digits[byte >> 4], digits[byte & 0xF]};
  }
  return out;
}

}  // namespace whitewater::base
