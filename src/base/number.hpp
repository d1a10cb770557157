// These functions parse a string that consists of exactly one integer, without whitespace, a plus sign or trailing
// characters. They are pure and may be called from any thread.
#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <string_view>

namespace whitewater::base {

// Parses all of `text` as an integer. Returns nullopt if it is not an integer or does not fit into T.
template <class T>
[[nodiscard]] std::optional<T> parse_number(std::string_view text, int radix = 10) {
  T number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, radix);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

// Returns the number between `prefix` and `suffix` in a name such as MANIFEST-000012 or 000034.sst, or nullopt if the
// name does not match.
template <class T = std::uint64_t>
[[nodiscard]] std::optional<T> number_between(std::string_view prefix, std::string_view name, std::string_view suffix) {
  if (name.size() < prefix.size() + suffix.size()) return std::nullopt;
  if (!name.starts_with(prefix) || !name.ends_with(suffix)) return std::nullopt;
  return parse_number<T>(name.substr(prefix.size(), name.size() - prefix.size() - suffix.size()));
}

}  // namespace whitewater::base
