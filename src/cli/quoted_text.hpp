// Texts in double quotes, as etcdctl writes and reads them: Go's notation with escapes such as \n, \x00 and \u00ad. Also
// the words of a line of its text form. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace whitewater::cli {

[[nodiscard]] std::string quote(std::string_view text);

struct Unquoted {
  std::string text;
  std::size_t end = 0;  // of the quoted text in the line, behind its last quote
};
// Reads the quoted text that begins at `begin`. nullopt: there is none, or it has no end or a wrong escape.
[[nodiscard]] std::optional<Unquoted> unquote(std::string_view line, std::size_t begin);

// A text with these escapes and without quotes, such as base::key_text makes. nullopt: an escape is wrong.
[[nodiscard]] std::optional<std::string> unescape(std::string_view text);

// Words are divided by blanks. Double quotes keep blanks and have escapes, single quotes keep everything. nullopt: a quoted
// text has no end.
[[nodiscard]] std::optional<std::vector<std::string>> split_words(std::string_view line);

}  // namespace whitewater::cli
