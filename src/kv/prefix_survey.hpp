// PrefixSurvey: finds the prefixes that are largest, grow fastest and are busiest, by one walk over the index. It reads no
// value. A prefix ends with "/" or ":", and holds the sum of all below it, as a folder does in `du`. A prefix is left out
// of a ranking where one longer prefix makes up nine tenths of it, so the first row is as exact as it can be.
// Its memory is bounded. Pure; the store's thread. The store may change between two steps.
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
  std::string prefix{};  // only keys that begin with it
  std::size_t rows_max = 10;
  // Growth and writes count from this revision, which was current so long ago. No time: they are not counted.
  Revision since = 0;
  base::Duration window{0};
  std::vector<KeyLoad> loads{};  // in any order
};

class PrefixSurvey {
 public:
  static constexpr std::size_t prefix_bytes_max = 256;  // longer ones are not told apart

  explicit PrefixSurvey(SurveyOrder order);

  // False when the budget was not enough.
  [[nodiscard]] bool walk_some(const KeyIndex& index, WorkBudget& budget);
  // Once the walk has ended.
  [[nodiscard]] PrefixRankings take_rankings();

 private:
  using Scores = std::array<double, 3>;  // by which the three rankings are ordered
  struct Folder {
    std::size_t prefix_bytes = 0;  // of path_
    PrefixTally tally;
    Scores best_child{};
  };

  [[nodiscard]] PrefixTally tally_of(const IndexEntry& entry, WorkBudget& budget) const;
  [[nodiscard]] Scores scores_of(const PrefixTally& tally) const;
  void add_next_load();
  // Keys come in ascending order.
  void add(std::string_view key, const PrefixTally& tally);
  void close_folder();

  SurveyOrder order_;
  std::size_t next_load_ = 0;
  std::string cursor_;
  std::string path_;             // the prefix of the innermost open folder
  std::vector<Folder> folders_;  // that are open, the outermost first
  std::array<std::vector<PrefixRow>, 3> rankings_;
};

}  // namespace whitewater::kv
