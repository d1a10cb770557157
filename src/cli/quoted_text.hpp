// Writes and parses double-quoted strings as etcdctl does, in Go's notation with escapes such as \t, \x00 and \u00ad.
// Also splits a line of etcdctl's text input into words. Does no I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace whitewater::cli {

[[nodiscard]] std::string quote(std::string_view text);

struct Unquoted {
  std::string text;
  std::size_t end = 0;  // The position in the line just after the closing quote.
};
// Parses the double-quoted string that starts at position `begin` of `line`. Returns nullopt if no string starts there,
// if it is not terminated, or if it has an invalid escape.
[[nodiscard]] std::optional<Unquoted> unquote(std::string_view line, std::size_t begin);

// Decodes the Go-style escapes in an unquoted string, such as the output of base::key_text. Returns nullopt if an
// escape is invalid.
[[nodiscard]] std::optional<std::string> unescape(std::string_view text);

// Splits `line` into words at whitespace. A double-quoted word may contain spaces and escapes, and a single-quoted word
// is taken literally. Returns nullopt if a quoted word is not terminated or has an invalid escape.
[[nodiscard]] std::optional<std::vector<std::string>> split_words(std::string_view line);

}  // namespace whitewater::cli
