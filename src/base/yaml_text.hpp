// What yaml-cpp leaves to its caller when it reads a file that people have saved. Pure, any thread.
#pragma once

#include <string>

namespace whitewater::base {

// Returns the file in UTF-8, with each kind of line end that Go's reader knows as a line feed. yaml-cpp knows only that one.
[[nodiscard]] std::string with_line_feeds(const std::string& file);
// Looks only at the lines, because what follows the first document need not be YAML.
[[nodiscard]] bool has_second_document(const std::string& lines);

}  // namespace whitewater::base
