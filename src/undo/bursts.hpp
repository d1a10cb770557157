// Tally counts the changes in a history by kind (added, changed or deleted), and finds bursts of them. It does no I/O,
// and its memory use is bounded.
//
// A burst is a part of the history in which one kind of change is much denser than elsewhere. This makes an accidental
// mass delete stand out from routine deletes. Distance is measured in revisions, and also in time where timestamps are
// known. The search finds the densest stretch for each of many density thresholds, and picks the one that is least
// likely to be chance (Kulldorff's scan statistic).
#pragma once

#include <array>

#include "undo/state.hpp"

namespace whitewater::undo {

// A summary of consecutive changes of one kind: their count, and the positions of the first and the last.
struct Stretch {
  struct End {
    kv::Revision revision = 0;
    std::optional<backup::Time> time{};
    // The time from the first timestamped change passed to Tally::add() until `revision`. It never decreases, even if
    // the clock went back.
    std::int64_t elapsed_ms = 0;
    // The number of revisions up to `revision` that are not accounted for in `elapsed_ms`, because their timestamps are
    // missing.
    kv::Revision untimed = 0;
  };
  Kind kind = Kind::added;
  std::uint64_t count = 0;
  End first{};
  End last{};
  std::string first_key{};  // The key of the first change, truncated if it is long.

  void append(const Stretch& later);
};

class Tally {
 public:
  // Counts one change. Changes must be added in revision order.
  void add(const Change& change);

  // Returns one summary each for the key creations, updates and deletions passed to add(). A summary has the number of
  // changes and their first and last revision. A kind of change that never occurred is left out.
  [[nodiscard]] std::vector<Stretch> totals() const;
  // Returns the changes of one kind (added, changed or deleted keys), summarized as one Stretch per revision. In a very
  // long history, a Stretch covers several adjacent revisions, to bound the memory.
  [[nodiscard]] const std::vector<Stretch>& ticks(Kind kind) const { return ticks_.at(static_cast<std::size_t>(kind)); }
  // Returns the parts of the history in which keys were added, changed or deleted much faster than usual, in revision
  // order. Only the few most significant are returned for each of the three kinds.
  [[nodiscard]] std::vector<Stretch> bursts() const;

 private:
  // Three lists, for added, changed and deleted keys. Each element (a "tick") summarizes the changes of one revision,
  // or of a few adjacent ones.
  std::array<std::vector<Stretch>, kind_count> ticks_;
  kv::Revision first_revision_ = 0;
  Stretch::End latest_;
};

}  // namespace whitewater::undo
