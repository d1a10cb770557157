// This file has string helpers for input that may have surrounding whitespace or mixed case. Case conversion applies
// only to ASCII letters. The functions are pure and may be called from any thread.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace whitewater::base {

[[nodiscard]] constexpr char lower(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

[[nodiscard]] constexpr bool equals_ignoring_case(std::string_view left, std::string_view right) {
  return std::ranges::equal(left, right, [](char a, char b) { return lower(a) == lower(b); });
}

// Returns `text` without leading and trailing `blanks`, which by default are spaces, tabs and line endings.
[[nodiscard]] constexpr std::string_view trimmed(std::string_view text, std::string_view blanks = " \t\r\n") {
  const auto first = text.find_first_not_of(blanks);
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(blanks) - first + 1);
}

[[nodiscard]] inline bool is_digits(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

// Returns the smallest key that is greater than all keys with this prefix, or an empty string if no such key exists.
[[nodiscard]] inline std::string end_of_prefix(std::string prefix) {
  while (prefix.ends_with('\xff')) prefix.pop_back();
  if (!prefix.empty()) prefix.back() = static_cast<char>(static_cast<unsigned char>(prefix.back()) + 1);
  return prefix;
}

// Returns `text` with each byte that `is_plain` rejects replaced by \xNN. This is used to print keys and names, which
// may hold arbitrary bytes.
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
