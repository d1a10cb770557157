// PrefixSurvey finds the key prefixes that are largest, grow fastest and are busiest. It walks the index once and reads
// no values. A prefix ends with "/" or ":", and its totals include all keys under it, like a folder in `du`. A prefix
// is omitted from a ranking if one longer prefix accounts for at least 90% of it, so the first row is as specific as
// possible.
//
// The survey uses bounded memory, does no I/O, and runs on the store's thread. The store may change between two steps
// of the walk.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"
#include "kv/index.hpp"
#include "kv/prefix_use.hpp"

namespace whitewater::kv {

struct SurveyOrder {
  std::string prefix{};  // Only keys that start with this prefix are counted.
  std::size_t rows_max = 10;
  // Growth and writes are counted from the revision `since`, which was the current revision `window` ago. If `window`
  // is zero, they are not counted.
  Revision since = 0;
  base::Duration window{0};
  std::vector<KeyLoad> loads{};  // The request rates of individual keys, in any order.
};

class PrefixSurvey {
 public:
  // The maximum length of a reported key prefix. The separators "/" and ":" are ignored beyond this position in a key.
  static constexpr std::size_t prefix_bytes_max = 256;

  explicit PrefixSurvey(SurveyOrder order);

  // Continues the walk over `index`. Returns true if the walk is complete, and false if the budget ran out first.
  [[nodiscard]] bool walk_some(const KeyIndex& index, WorkBudget& budget);
  // Returns the result. Call it only after walk_some() has returned true.
  [[nodiscard]] PrefixRankings take_rankings();

 private:
  // The scores for size, growth and load, by which the three rankings are sorted.
  using Scores = std::array<double, 3>;
  struct Folder {
    // The length of the key prefix that `tally` describes. The prefix itself is the first `prefix_bytes` bytes of
    // `path_`.
    std::size_t prefix_bytes = 0;
    PrefixTally tally;
    Scores best_child{};
  };

  [[nodiscard]] PrefixTally tally_of(const IndexEntry& entry, WorkBudget& budget) const;
  [[nodiscard]] Scores scores_of(const PrefixTally& tally) const;
  void add_next_load();
  // Adds `tally` to the prefixes of `key`. Keys must be added in ascending order.
  void add(std::string_view key, const PrefixTally& tally);
  void close_folder();

  SurveyOrder order_;
  std::size_t next_load_ = 0;
  std::string cursor_;
  // The most recently visited key, up to and including its last "/" or ":". `folders_.back()` holds this prefix's
  // totals.
  std::string path_;
  // The running totals of `path_` and of its parent prefixes, such as "/", "/a/" and "/a/b/", from shortest to longest.
  std::vector<Folder> folders_;
  std::array<std::vector<PrefixRow>, 3> rankings_;
};

}  // namespace whitewater::kv
