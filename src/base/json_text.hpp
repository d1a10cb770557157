// These functions parse hand-written JSON files, such as the options file and the peers file. They accept UTF-8 and
// UTF-16, with or without a byte-order mark, and with any line endings. An error message gives the line and column, the
// mistake, and how to fix it. JSON that programs send goes through stricter parsers.
//
// The functions are pure and may be called from any thread. The caller must limit the size of the input.
#pragma once

#include <boost/json/value.hpp>
#include <cstddef>
#include <set>
#include <string>
#include <string_view>

namespace whitewater::base {

// Converts a file's content to UTF-8 without a byte-order mark. UTF-16 is detected by its byte-order mark, or by a NUL
// byte in the first character. Any other input is returned unchanged, and parse_json() reports invalid bytes in it.
[[nodiscard]] std::string to_utf8(std::string_view file);

struct JsonText {
  boost::json::value value;
  // An error message such as "line 3, column 9: JSON has no comments: delete this one", or an empty string on success.
  std::string problem;
};
// Parses `text`, which must be the output of to_utf8(). Arrays and objects may be nested at most `depth_max` levels
// deep.
[[nodiscard]] JsonText parse_json(std::string_view text, std::size_t depth_max);
// Returns the keys that occur more than once in the outermost object of `text`, which must be valid JSON. A parsed
// object cannot show them, because it keeps only the last value.
[[nodiscard]] std::set<std::string> repeated_keys(std::string_view text);

}  // namespace whitewater::base
