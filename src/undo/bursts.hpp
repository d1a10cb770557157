// Tally: sums changes up by their kind, and finds their bursts. Pure; its memory is bounded.
//
// A burst is a stretch in which one kind is much denser than in the rest of the history, so that a mistake stands out from
// the deletes that go on all day. Distance counts in revisions, and also in time where that is known. Of the densest
// stretches at many thresholds, the one that chance explains worst is taken (Kulldorff's scan statistic).
#pragma once

#include <array>

#include "undo/state.hpp"

namespace whitewater::undo {

// Changes of one kind, from the first to the last.
struct Stretch {
  struct End {
    kv::Revision revision = 0;
    std::optional<backup::Time> time{};
    std::int64_t elapsed_ms = 0;  // since the first known time; it never goes back
    kv::Revision untimed = 0;     // the revisions so far whose time is not known
  };
  Kind kind = Kind::added;
  std::uint64_t count = 0;
  End first{};
  End last{};
  std::string first_key{};  // cut if it is long

  void append(const Stretch& later);
};

class Tally {
 public:
  // In the order of the history.
  void add(const Change& change);

  // One for each kind that has occurred.
  [[nodiscard]] std::vector<Stretch> totals() const;
  // One for each revision with this kind. In a very long history, neighbours are joined.
  [[nodiscard]] const std::vector<Stretch>& ticks(Kind kind) const { return ticks_.at(static_cast<std::size_t>(kind)); }
  // The strongest few of each kind, in the order of the history.
  [[nodiscard]] std::vector<Stretch> bursts() const;

 private:
  std::array<std::vector<Stretch>, kind_count> ticks_;  // each holds the changes of one moment, or of a few
  kv::Revision first_revision_ = 0;
  Stretch::End latest_;
};

}  // namespace whitewater::undo
