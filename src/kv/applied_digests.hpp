// AppliedDigests: proves that two members have applied the same. For some applied indexes it keeps a running sum over what
// the entries have done to the records, and a digest of the state beside the keys. Neither depends on slices, on the
// backend, on physical compaction, or on when the store was opened. Owned by the Store and used on its thread. Pure.
// Keys that were on the disk at first() are not in it: the comparison of records covers those.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/ids.hpp"

namespace whitewater::kv {

class AppliedDigests {
 public:
  static constexpr std::uint64_t lasting_step = 256;
  // Of the newest entries, and as many of the newest multiples of lasting_step. A point takes 16 bytes.
  static constexpr std::size_t points_max = 4096;

  // `state` is a digest of revisions, level, closure, configuration, leases, users and roles.
  AppliedDigests(base::Index first, std::uint64_t state) : first_(first), last_(first), at_first_{0, state} {}
  // `effects` is the sum of the digests of what the entry has written and erased.
  void on_applied(base::Index index, std::uint64_t effects, std::uint64_t state);

  // The applied index at which this store began. It is kept for good.
  [[nodiscard]] base::Index first() const { return first_; }
  // The newest point that is kept long: a multiple of lasting_step, else first().
  [[nodiscard]] base::Index lasting() const;
  // Equal on two members if the entries (after, upto] did the same and the state at `upto` is the same. `after` may be
  // `upto`. Nothing: one of the two points is not kept, or `after` is the later one.
  [[nodiscard]] std::optional<std::uint64_t> between(base::Index after, base::Index upto) const;

 private:
  struct Point {
    std::uint64_t sum = 0;
    std::uint64_t state = 0;
  };
  // The newest points_max of a series.
  class Ring {
   public:
    void add(Point point);
    // `number` counts from 1. Null: not yet added, or dropped.
    [[nodiscard]] const Point* find(std::uint64_t number) const;

   private:
    std::vector<Point> points_;
    std::uint64_t count_ = 0;
  };

  [[nodiscard]] const Point* find(base::Index index) const;

  base::Index first_;
  base::Index last_;
  Point at_first_;
  std::uint64_t sum_ = 0;
  Ring newest_;
  Ring lasting_;
};

}  // namespace whitewater::kv
