#include "undo/unified_diff.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <vector>

#include "base/utf8.hpp"

namespace whitewater::undo {
namespace {

using Lines = std::span<const std::string_view>;

constexpr std::size_t context_lines = 3;
// The limit on the edits in the search for a minimal diff, whose memory use is quadratic in this number.
constexpr std::size_t edits_max = 2000;

// Splits `text` into lines. Each line keeps its trailing newline.
std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    lines.push_back(text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1));
    text.remove_prefix(lines.back().size());
  }
  return lines;
}

// reached[d][i] is the largest number of lines of `before` that can be consumed with d edits, i of which are removals.
using Reached = std::vector<std::vector<std::size_t>>;

bool ends_with_addition(const Reached& reached, std::size_t edits, std::size_t removals) {
  return removals == 0 || (removals < edits && reached[edits - 1][removals - 1] < reached[edits - 1][removals]);
}

std::string trace_back(const Reached& reached, std::size_t removals) {
  std::string script;
  for (std::size_t edits = reached.size() - 1; edits > 0; --edits) {
    const std::size_t end = reached[edits][removals];
    const bool is_addition = ends_with_addition(reached, edits, removals);
    if (!is_addition) --removals;
    script.append(end - reached[edits - 1][removals] - (is_addition ? 0 : 1), ' ');
    script += is_addition ? '+' : '-';
  }
  script.append(reached[0][0], ' ');
  std::ranges::reverse(script);
  return script;
}

// Returns one character for each line of the diff: a space for an unchanged line, '-' for a removed one and '+' for an
// added one.
std::string edit_script(Lines before, Lines after) {
  Reached reached;
  for (std::size_t edits = 0; edits <= edits_max; ++edits) {
    reached.emplace_back(edits + 1);
    for (std::size_t removals = 0; removals <= edits; ++removals) {
      std::size_t x = 0;
      if (edits > 0) {
        x = ends_with_addition(reached, edits, removals) ? reached[edits - 1][removals]
                                                         : reached[edits - 1][removals - 1] + 1;
      }
      std::size_t y = x + edits - 2 * removals;
      for (; x < before.size() && y < after.size() && before[x] == after[y]; ++x) ++y;
      reached[edits][removals] = x;
      if (x == before.size() && y == after.size()) return trace_back(reached, removals);
    }
  }
  return std::string(before.size(), '-') + std::string(after.size(), '+');
}

// Appends one line of the diff to `out`, with unprintable bytes escaped. Tabs and backslashes are not escaped, because
// they are common in text.
void append_line(std::string& out, char mark, std::string_view line, bool marks_open_end) {
  const bool is_open = !line.ends_with('\n');
  if (!is_open) line.remove_suffix(1);
  out += mark;
  while (!line.empty()) {
    const std::size_t plain = std::min(line.find_first_of("\t\\"), line.size());
    out.append(base::key_text(line.substr(0, plain))).append(line.substr(plain, 1));
    line.remove_prefix(std::min(plain + 1, line.size()));
  }
  out += is_open && marks_open_end ? "\n\\ No newline at end of value\n" : "\n";
}

std::string hunk_range(std::size_t passed, std::size_t count) {
  return count == 1 ? std::to_string(passed + 1) : fmt::format("{},{}", passed + (count == 0 ? 0 : 1), count);
}

// Returns the position in `script` just after the hunk that contains the change at `at`.
std::size_t hunk_end(const std::string& script, std::size_t at) {
  while (true) {
    at = std::min(script.find(' ', at), script.size());
    const std::size_t next = script.find_first_not_of(' ', at);
    if (next == std::string::npos || next - at > 2 * context_lines) return std::min(at + context_lines, script.size());
    at = next;
  }
}

}  // namespace

std::string unified_diff(std::string_view before, std::string_view after) {
  // Most values do not end with a newline, so the diff marks a missing final newline only if the other value has one.
  const bool marks_open_end = before.ends_with('\n') || after.ends_with('\n');
  std::vector<std::string_view> old_lines = lines_of(before);
  std::vector<std::string_view> new_lines = lines_of(after);
  for (auto* lines : {&old_lines, &new_lines}) {
    for (std::string_view& line : *lines) line.remove_suffix(!marks_open_end && line.ends_with('\n') ? 1 : 0);
  }
  const std::string script = edit_script(old_lines, new_lines);

  std::string out;
  std::size_t at = 0;
  std::size_t old_at = 0;
  std::size_t new_at = 0;
  for (std::size_t change = script.find_first_not_of(' '); change != std::string::npos;
       change = script.find_first_not_of(' ', at)) {
    const std::size_t skipped = change - at - std::min(change - at, context_lines);
    at += skipped;
    const std::size_t old_begin = old_at += skipped;
    const std::size_t new_begin = new_at += skipped;
    std::string hunk;
    for (const std::size_t end = hunk_end(script, change); at < end; ++at) {
      append_line(hunk, script[at], script[at] == '+' ? new_lines[new_at] : old_lines[old_at], marks_open_end);
      if (script[at] != '+') ++old_at;
      if (script[at] != '-') ++new_at;
    }
    out += fmt::format("@@ -{} +{} @@\n{}", hunk_range(old_begin, old_at - old_begin),
                       hunk_range(new_begin, new_at - new_begin), hunk);
  }
  return out;
}

}  // namespace whitewater::undo
