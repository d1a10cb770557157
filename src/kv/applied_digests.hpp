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
  // The capacity of each of the two ring buffers of store hashes, at 16 bytes per element. One ring has an element for
  // every applied log index. The other has one for every `lasting_step` indexes, so it reaches further back.
  static constexpr std::size_t points_max = 4096;

  // `first` is the store's current applied index. `state` is a digest of everything but the keys, such as the
  // revisions, the feature level, whether peers must use TLS, the configuration, leases, users and roles.
  AppliedDigests(base::Index first, std::uint64_t state) : first_(first), last_(first), at_first_{0, state} {}
  // Records the digests for the entry at `index`, which has just been applied. `effects` is the sum of the digests of
  // the records that the entry wrote and erased.
  void on_applied(base::Index index, std::uint64_t effects, std::uint64_t state);

  // Returns the store's applied index at the time when the store was opened. The hashes for this index are never
  // evicted, so it is always a valid argument of between().
  [[nodiscard]] base::Index first() const { return first_; }
  // Returns a recent applied index whose hashes stay available for about a million more log entries. Members use it for
  // long-running comparisons of their stores. It is the latest multiple of `lasting_step`, or first() if that is later.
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
