// ReadView: the store as of one point in its history. It does not see later changes, nor those of an entry that is
// still being applied. It refers to the Store's parts: whoever keeps it for another turn holds its revision
// (held_revisions.hpp). Evaluates compares; range requests are in range_read.hpp.
#pragma once

#include <optional>
#include <string>

#include "kv/index.hpp"
#include "kv/leases.hpp"
#include "kv/overlay.hpp"
#include "kv/types.hpp"

namespace whitewater::kv {

class ReadView {
 public:
  ReadView(const KeyIndex& index, const LeaseTable& leases, const RecordOverlay& records, ReadPoint point,
           Revision compacted)
      : index_(index), leases_(leases), records_(records), point_(point), compacted_(compacted) {}

  [[nodiscard]] ReadView at(ReadPoint point) const { return {index_, leases_, records_, point, compacted_}; }
  [[nodiscard]] const KeyIndex& index() const { return index_; }
  [[nodiscard]] const RecordOverlay& records() const { return records_; }
  [[nodiscard]] ReadPoint point() const { return point_; }
  [[nodiscard]] Revision current() const { return point_.revision(); }
  [[nodiscard]] Revision compacted() const { return compacted_; }

  [[nodiscard]] KeyValue read(RecordId id, WorkBudget& budget) const;
  // Of a put of this key. The index knows it for the newest one; an earlier one is read.
  [[nodiscard]] PutOutcome outcome_of(const IndexEntry& entry, RecordId id, WorkBudget& budget) const {
    if (id == entry.newest()) return entry.outcome();
    const KeyValue pair = read(id, budget);
    return {pair.create_revision, pair.version};
  }
  // The same for all of a pair but its value. The key is that of `entry`.
  [[nodiscard]] PairHead head_of(const IndexEntry& entry, RecordId id, WorkBudget& budget) const;

  struct CompareProgress {
    std::string cursor;  // begins at the compare's key
    bool has_keys = false;
  };
  // A compare of a transaction: it must hold for every key of its range. Nothing when the budget was not enough.
  [[nodiscard]] std::optional<bool> holds(const Compare& compare, CompareProgress& progress, WorkBudget& budget) const;

 private:
  [[nodiscard]] int order_of(const Compare& compare, const IndexEntry& entry, RecordId id, WorkBudget& budget) const;

  const KeyIndex& index_;
  const LeaseTable& leases_;
  const RecordOverlay& records_;
  ReadPoint point_;
  Revision compacted_;
};

}  // namespace whitewater::kv
