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
  Pattern(const std::vector<std::string>& pieces, bool is_prefix, std::string text = {});
  // Matches a namespace of Kubernetes and its objects, except pods, events and leases. `root` ends with a slash.
  [[nodiscard]] static Pattern of_namespace(const std::string& root, const std::string& name);

  [[nodiscard]] bool matches(std::string_view key) const;
  // Holds every key that matches.
  [[nodiscard]] const KeyRange& range() const { return range_; }
  // How messages name it.
  [[nodiscard]] const std::string& text() const { return text_; }

 private:
  std::vector<std::vector<std::string>> segments_;  // between the slashes, each as the texts around its stars
  bool is_prefix_;
  KeyRange range_;
  std::string text_;
  std::string namespace_;  // empty: this is a plain pattern
};

struct Selection {
  std::vector<Pattern> included;
  std::vector<Pattern> excluded{};

  [[nodiscard]] bool matches(std::string_view key) const;
  // They hold every key that matches. Ascending, and apart.
  [[nodiscard]] std::vector<KeyRange> ranges() const;
};

// Finds the patterns of a selection that match no key, which are most likely typing errors.
class Coverage {
 public:
  explicit Coverage(const Selection& selection) : selection_(selection), unmatched_(selection) {}

  // Returns whether the key is selected. An exclusion matches only among the keys that would be selected without it.
  bool see(std::string_view key);
  // Returns the texts of the patterns that no key has matched so far.
  [[nodiscard]] std::vector<std::string> unmatched() const;

 private:
  const Selection& selection_;
  Selection unmatched_;
};

}  // namespace whitewater::undo
