// JSON files as people save them: in UTF-8 or UTF-16, with or without a byte-order mark, with any line ends. An error
// names its line and column, what is wrong there, and what to do. For files that people write (options, peers); what
// programs send is read by stricter readers. Pure, any thread. The caller bounds the size.
#pragma once

#include <boost/json/value.hpp>
#include <cstddef>
#include <set>
#include <string>
#include <string_view>

namespace whitewater::base {

// The same text in UTF-8 without a byte-order mark. UTF-16 is known by its mark, or by the NUL beside the first
// character. Anything else stays as it is: parse_json says where it is wrong.
[[nodiscard]] std::string to_utf8(std::string_view file);

struct JsonText {
  boost::json::value value;
  std::string problem;  // empty, or "line 3, column 9: JSON has no comments: delete this one"
};
// `text` as to_utf8 gives it. Lists and objects may be nested `depth_max` deep.
[[nodiscard]] JsonText parse_json(std::string_view text, std::size_t depth_max);
// The keys that the outermost object has more than once; a parsed object keeps only the last value. `text` is valid JSON.
[[nodiscard]] std::set<std::string> repeated_keys(std::string_view text);

}  // namespace whitewater::base
