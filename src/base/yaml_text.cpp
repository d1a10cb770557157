#include "base/yaml_text.hpp"

#include <algorithm>
#include <sstream>

#include "base/json_text.hpp"
#include "base/text.hpp"

namespace whitewater::base {

std::string with_line_feeds(const std::string& file) {
  constexpr std::string_view line_ends[] = {"\r\n", "\r", "\u0085", "\u2028", "\u2029"};
  const std::string text = to_utf8(file);
  std::string lines;
  for (std::string_view rest = text; !rest.empty();) {
    const auto* end = std::ranges::find_if(line_ends, [&](std::string_view one) { return rest.starts_with(one); });
    const bool is_end = end != std::end(line_ends);
    lines += is_end ? '\n' : rest.front();
    rest.remove_prefix(is_end ? end->size() : 1);
  }
  return lines;
}

bool has_second_document(const std::string& lines) {
  std::istringstream stream(lines);
  bool is_begun = false;
  bool is_over = false;
  for (std::string line; std::getline(stream, line);) {
    const std::string_view content = trimmed(line);
    if (content.empty() || content.starts_with('#') || line.starts_with('%')) continue;
    const bool is_mark = line.starts_with("---") || line.starts_with("...");
    if (is_over && !is_mark) return true;
    is_over = is_over || (is_mark && is_begun);
    is_begun = true;
  }
  return false;
}

}  // namespace whitewater::base
