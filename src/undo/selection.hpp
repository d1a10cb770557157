// A Selection is the set of keys that a command operates on. It consists of keys, prefixes and wildcard patterns, minus
// the exclusions. This code does no I/O.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace whitewater::undo {

// The half-open range of keys [begin, end).
struct KeyRange {
  std::string begin;
  std::string end;  // If this is empty, the range has no upper bound.
  bool operator==(const KeyRange&) const = default;
};

class Pattern {
 public:
  // `pieces` are the literal parts of the pattern, split at each `*` wildcard. A wildcard matches any bytes except a
  // slash.
  Pattern(const std::vector<std::string>& pieces, bool is_prefix, std::string text = {});
  // Returns a pattern that matches a Kubernetes namespace and its objects, except for pods, events and leases. `root`
  // is the API server's key prefix, and must end with a slash.
  [[nodiscard]] static Pattern of_namespace(const std::string& root, const std::string& name);

  [[nodiscard]] bool matches(std::string_view key) const;
  // Returns a key range that contains every key that this pattern matches.
  [[nodiscard]] const KeyRange& range() const { return range_; }
  // Returns the text by which messages refer to this pattern.
  [[nodiscard]] const std::string& text() const { return text_; }

 private:
  // The pattern, split at its slashes. Each segment is in turn split into the literal parts around its `*` wildcards.
  std::vector<std::vector<std::string>> segments_;
  bool is_prefix_;
  KeyRange range_;
  std::string text_;
  // The Kubernetes namespace whose objects this pattern matches. It is empty if the pattern is a key, a prefix or a
  // wildcard instead.
  std::string namespace_;
};

struct Selection {
  std::vector<Pattern> included;
  std::vector<Pattern> excluded{};

  [[nodiscard]] bool matches(std::string_view key) const;
  // Returns sorted, disjoint key ranges that together contain every matching key.
  [[nodiscard]] std::vector<KeyRange> ranges() const;
};

// Finds the key patterns on a command line that match no key, which are most likely typing errors.
class Coverage {
 public:
  explicit Coverage(const Selection& selection) : selection_(selection), unmatched_(selection) {}

  // Returns true if `key` matches an include pattern and no exclude pattern. If an include pattern matches `key`, all
  // patterns that match it are also removed from the result of unmatched().
  bool see(std::string_view key);
  // Returns the texts of the patterns that no key has matched so far.
  [[nodiscard]] std::vector<std::string> unmatched() const;

 private:
  const Selection& selection_;
  Selection unmatched_;
};

}  // namespace whitewater::undo
