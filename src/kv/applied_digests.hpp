// AppliedDigests lets two members verify that applying the log had the same result on both. For some applied indexes it
// keeps two hashes. One is a running sum of the hashes of all records that the log entries wrote or erased. The other
// covers all state other than the keys, such as leases and users. Neither depends on how applying was split into steps,
// on the backend, on physical compaction, or on when the store was opened.
//
// Keys that were already on disk when the store was opened are not covered. Members check those by comparing their
// records. The Store owns this object and uses it on its thread. It does no I/O.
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
  // The capacity of each of the two ring buffers that hold the store's hashes for past applied indexes, at 16 bytes for
  // each index. One ring covers the newest indexes, and the other the newest multiples of lasting_step.
  static constexpr std::size_t points_max = 4096;

  // `first` is the store's current applied index. `state` is a digest of everything but the keys, such as the
  // revisions, the feature level, whether peers must use TLS, the configuration, leases, users and roles.
  AppliedDigests(base::Index first, std::uint64_t state) : first_(first), last_(first), at_first_{0, state} {}
  // Records the digests for the entry at `index`, which has just been applied. `effects` is the sum of the digests of
  // the records that the entry wrote and erased.
  void on_applied(base::Index index, std::uint64_t effects, std::uint64_t state);

  // Returns the applied index at which this store was opened. between() accepts this index for as long as the store is
  // open.
  [[nodiscard]] base::Index first() const { return first_; }
  // Returns a recent applied index at which members can compare the hashes of their stores, even if the comparison is
  // slow. It is the latest multiple of lasting_step, or first() if that is later. The hashes at those multiples are
  // kept until about a million more log entries have been applied.
  [[nodiscard]] base::Index lasting() const;
  // Returns a digest that is equal on two members if the entries in (after, upto] had the same effects on both and
  // their state at `upto` is the same. `after` may equal `upto`. Returns nullopt if no digest is kept for one of the
  // two indexes, or if `after` is greater than `upto`.
  [[nodiscard]] std::optional<std::uint64_t> between(base::Index after, base::Index upto) const;

 private:
  struct Point {
    std::uint64_t sum = 0;
    std::uint64_t state = 0;
  };
  // A ring buffer that keeps the newest points_max points added to it.
  class Ring {
   public:
    void add(Point point);
    // Returns the `number`-th point that was added, counting from 1. Returns null if that point has not been added yet
    // or has been overwritten.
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
