#include "undo/unified_diff.hpp"

#include <algorithm>
#include <sstream>

#include "base/rng.hpp"
#include "catch.hpp"

namespace whitewater::undo {
namespace {

// One letter a line.
std::string as_lines(std::string_view letters) {
  std::string text;
  for (const char letter : letters) text.append(1, letter).append("\n");
  return text;
}

std::size_t fewest_edits(const std::string& a, const std::string& b) {
  std::vector<std::vector<std::size_t>> common(a.size() + 1, std::vector<std::size_t>(b.size() + 1));
  for (std::size_t i = 0; i < a.size(); ++i) {
    for (std::size_t j = 0; j < b.size(); ++j)
      common[i + 1][j + 1] = a[i] == b[j] ? common[i][j] + 1 : std::max(common[i][j + 1], common[i + 1][j]);
  }
  return a.size() + b.size() - 2 * common.back().back();
}

// As patch(1) does. Counts the edits.
std::string patched(const std::string& before, const std::string& diff, std::size_t& edits) {
  std::string after;
  std::size_t at = 0;
  std::istringstream lines(diff);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("@@")) {
      const std::size_t begin = std::max<std::size_t>(std::stoul(line.substr(4)), 1) - 1;
      after += before.substr(at, begin - at);
      at = begin;
      continue;
    }
    if (line[0] != '+' && before.at(at++) != line[1]) return "a wrong line";
    if (line[0] != '-') after += line[1];
    if (line[0] != ' ') ++edits;
  }
  return after + before.substr(at);
}

}  // namespace

TEST_CASE("a diff turns one text into the other, with the fewest edits") {
  base::Rng rng(1);
  for (int round = 0; round < 1500; ++round) {
    std::string before(rng.in_range(0, 30), ' ');
    for (char& letter : before) letter = static_cast<char>('a' + rng.in_range(0, 3));
    std::string after = before;
    for (auto left = rng.in_range(0, 6); left > 0; --left)
      after.replace(rng.in_range(0, after.size()), rng.in_range(0, 2),
                    std::string("abcx").substr(rng.in_range(0, 4), 2));
    std::size_t edits = 0;
    const std::string diff = unified_diff(as_lines(before), as_lines(after));
    if (patched(before, diff, edits) != after || edits != fewest_edits(before, after))
      FAIL(before << " " << after << "\n" << diff);
  }
  SUCCEED();
}

TEST_CASE("hunks look like those of diff -u") {
  CHECK(unified_diff(as_lines("abcdefghijklm"), as_lines("aXcdefghijk")) ==
        "@@ -1,5 +1,5 @@\n a\n-b\n+X\n c\n d\n e\n@@ -9,5 +9,3 @@\n i\n j\n k\n-l\n-m\n");
  CHECK(unified_diff("", "new") == "@@ -0,0 +1 @@\n+new\n");
  CHECK(unified_diff("a", "a\nb") == "@@ -1 +1,2 @@\n a\n+b\n");
  CHECK(unified_diff("a\n", "a") == "@@ -1 +1 @@\n-a\n+a\n\\ No newline at end of value\n");
}

TEST_CASE("a value cannot steer the terminal") {
  CHECK(unified_diff("", "\x1b[2J\tgr\u00fc\u00df \\n\r\xc2\x9b") ==
        "@@ -0,0 +1 @@\n+\\x1b[2J\tgr\u00fc\u00df \\n\\x0d\\xc2\\x9b\n");
}

TEST_CASE("texts that have nothing in common cost no more than the bound") {
  const std::string before(5000, 'a');
  const std::string after(5000, 'b');
  std::size_t edits = 0;
  CHECK(patched(before, unified_diff(as_lines(before), as_lines(after)), edits) == after);
}

}  // namespace whitewater::undo
