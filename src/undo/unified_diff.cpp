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
// The search keeps the square of this.
constexpr std::size_t edits_max = 2000;

// Each with its line feed.
std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    lines.push_back(text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1));
    text.remove_prefix(lines.back().size());
  }
  return lines;
}

// reached[d][i]: how many lines of `before` d edits can pass, if i of them are removals.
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

// A mark for each line of the diff: a blank, a minus or a plus.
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

// Tabs and backslashes stay, because texts are full of them.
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

// Behind the hunk with the change at `at`.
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
  // Most values have no line feed at their end. That is worth a remark only where the other one has it.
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
