// LongRevision gives access to a revision that has too many events to hold in memory. It reads the revision from the
// store in slices, on demand. It remembers the lowest and highest key of each slice, so that the revision is scanned
// only once and a watch on a few keys reads only the relevant slices. All watches that still have to deliver the
// revision share the object. It does no I/O itself.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "kv/index.hpp"
#include "watch/event_pool.hpp"

namespace whitewater::watch {

class LongRevision {
 public:
  // `pool` must outlive this object.
  LongRevision(EventPool& pool, kv::Revision revision, kv::HistoryLimits slice_limits)
      : pool_(pool), revision_(revision), slice_limits_(slice_limits) {}
  ~LongRevision() { pool_.lent_bytes() -= bounds_bytes_; }
  LongRevision(const LongRevision&) = delete;
  LongRevision& operator=(const LongRevision&) = delete;

  [[nodiscard]] kv::Revision revision() const { return revision_; }
  // This class reads a very large revision in chunks, called slices. Returns whether there is a slice with this index,
  // counting from 0. Go through the slices in order, and skip one only if may_hold() returns false for it.
  [[nodiscard]] bool has_slice(std::size_t slice) const { return slice < bounds_.size() || !is_scanned_; }
  [[nodiscard]] bool may_hold(std::size_t slice, const kv::KeyRange& range) const;
  // Returns the events in chunk number `slice` of revision(), or null if that revision has been compacted. The result
  // is valid until the next call.
  [[nodiscard]] const Events* read(const kv::Store& store, std::size_t slice);

 private:
  struct Bounds {
    kv::RecordId last;
    // The lowest and the highest key in one chunk of a large revision's events, each truncated to a prefix of limited
    // length.
    std::string lowest;
    std::string highest;
  };
  struct Cached {
    std::optional<std::size_t> slice;
    Events events;
  };

  void add_bounds(const Events& events, kv::RecordId last);

  EventPool& pool_;
  kv::Revision revision_;
  kv::HistoryLimits slice_limits_;
  std::vector<Bounds> bounds_;
  std::size_t bounds_bytes_ = 0;
  bool is_scanned_ = false;
  // A cache of the last two chunks of events that read() loaded from the store. The newer chunk comes first.
  std::array<Cached, 2> cache_;
};

}  // namespace whitewater::watch
