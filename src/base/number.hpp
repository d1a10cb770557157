// Integers that fill a whole text: no blanks, no plus sign, nothing behind them. Pure, any thread.
#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <string_view>

namespace whitewater::base {

// Nothing for another text, and for a number that T cannot hold.
template <class T>
[[nodiscard]] std::optional<T> parse_number(std::string_view text, int radix = 10) {
  T number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, radix);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

// The number in a name like MANIFEST-000012 or 000034.sst.
template <class T = std::uint64_t>
[[nodiscard]] std::optional<T> number_between(std::string_view prefix, std::string_view name, std::string_view suffix) {
  if (name.size() < prefix.size() + suffix.size()) return std::nullopt;
  if (!name.starts_with(prefix) || !name.ends_with(suffix)) return std::nullopt;
  return parse_number<T>(name.substr(prefix.size(), name.size() - prefix.size() - suffix.size()));
}

}  // namespace whitewater::base
