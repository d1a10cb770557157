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
    std::int64_t elapsed_ms = 0;  // The time since the first known timestamp. It never decreases.
    kv::Revision untimed = 0;     // The number of revisions up to this point that have no known timestamp.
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

  // Returns one summary for each kind of change that has occurred.
  [[nodiscard]] std::vector<Stretch> totals() const;
  // Returns one entry for each revision that has changes of this kind. In a very long history, adjacent entries are
  // merged.
  [[nodiscard]] const std::vector<Stretch>& ticks(Kind kind) const { return ticks_.at(static_cast<std::size_t>(kind)); }
  // Returns the few strongest bursts of each kind of change, in revision order.
  [[nodiscard]] std::vector<Stretch> bursts() const;

 private:
  // For each kind of change, a list of "ticks". A tick summarizes the changes of one revision, or of a few adjacent
  // ones.
  std::array<std::vector<Stretch>, kind_count> ticks_;
  kv::Revision first_revision_ = 0;
  Stretch::End latest_;
};

}  // namespace whitewater::undo
