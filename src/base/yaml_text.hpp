// What yaml-cpp leaves to its caller when it reads a file that people have saved. Pure, any thread.
#pragma once

#include <string>

namespace whitewater::base {

// Converts the file to UTF-8, and each line end that Go's YAML parser accepts to LF, the only one that yaml-cpp knows.
[[nodiscard]] std::string with_line_feeds(const std::string& file);
// Returns whether a second YAML document follows the first. It does not parse the text, because the rest may be invalid YAML.
[[nodiscard]] bool has_second_document(const std::string& lines);

}  // namespace whitewater::base
