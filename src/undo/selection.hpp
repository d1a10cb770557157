// Selection: the keys that a command is about, as keys, prefixes and patterns, less the exclusions. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace whitewater::undo {

// From `begin` on, and before `end`.
struct KeyRange {
  std::string begin;
  std::string end;  // empty: no end
  bool operator==(const KeyRange&) const = default;
};

class Pattern {
 public:
  // `pieces` are the texts around its stars. A star stands for any bytes but a slash.
  Pattern(const std::vector<std::string>& pieces, bool is_prefix);

  [[nodiscard]] bool matches(std::string_view key) const;
  // Holds every key that matches.
  [[nodiscard]] const KeyRange& range() const { return range_; }

 private:
  std::vector<std::vector<std::string>> segments_;  // between the slashes, each as the texts around its stars
  bool is_prefix_;
  KeyRange range_;
};

struct Selection {
  std::vector<Pattern> included;
  std::vector<Pattern> excluded{};

  [[nodiscard]] bool matches(std::string_view key) const;
  // They hold every key that matches. Ascending, and apart.
  [[nodiscard]] std::vector<KeyRange> ranges() const;
};

}  // namespace whitewater::undo
