// LongRevision: a revision with more events than should be in memory, as slices that are read from the store when they
// are needed. It remembers the lowest and highest key of each slice, so that the revision is scanned once and a watch of a
// few keys reads only their slices. Pure; shared by the watches that have yet to pass the revision.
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
  // `pool` outlives it.
  LongRevision(EventPool& pool, kv::Revision revision, kv::HistoryLimits slice_limits)
      : pool_(pool), revision_(revision), slice_limits_(slice_limits) {}
  ~LongRevision() { pool_.lent_bytes() -= bounds_bytes_; }
  LongRevision(const LongRevision&) = delete;
  LongRevision& operator=(const LongRevision&) = delete;

  [[nodiscard]] kv::Revision revision() const { return revision_; }
  // Slices count from 0. One may be asked for when all before it were read or ruled out.
  [[nodiscard]] bool has_slice(std::size_t slice) const { return slice < bounds_.size() || !is_scanned_; }
  [[nodiscard]] bool may_hold(std::size_t slice, const kv::KeyRange& range) const;
  // Valid until the next call. Null: the revision is compacted.
  [[nodiscard]] const Events* read(const kv::Store& store, std::size_t slice);

 private:
  struct Bounds {
    kv::RecordId last;
    std::string lowest;  // the beginnings of these keys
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
  std::array<Cached, 2> cache_;  // the newer one first
};

}  // namespace whitewater::watch
