// These functions do the preprocessing and checks of hand-written YAML files that yaml-cpp leaves to its caller. They
// are pure and may be called from any thread.
#pragma once

#include <string>

namespace whitewater::base {

// Converts the file to UTF-8, and replaces each line ending that Go's YAML parser accepts by LF, which is the only one
// that yaml-cpp supports.
[[nodiscard]] std::string with_line_feeds(const std::string& file);
// Returns whether a second YAML document follows the first. It does not parse the text, because the rest may be invalid YAML.
[[nodiscard]] bool has_second_document(const std::string& lines);

}  // namespace whitewater::base
