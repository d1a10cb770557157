// ReadView shows the store as of one point in its history. It sees neither later changes nor those of an entry that is
// still being applied. It only refers to the Store's data, so code that keeps a view while other work runs must protect
// its revision from compaction (held_revisions.hpp). ReadView evaluates the compares of transactions. Range requests
// are in range_read.hpp.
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
  // Returns the create revision and version that the put `id` gave this key. The index has them for the newest put. For
  // an earlier put, the record is read.
  [[nodiscard]] PutOutcome outcome_of(const IndexEntry& entry, RecordId id, WorkBudget& budget) const {
    if (id == entry.newest()) return entry.outcome();
    const KeyValue pair = read(id, budget);
    return {pair.create_revision, pair.version};
  }
  // Returns the key-value pair of the put record `id`, without its value. For the key's newest version it comes from
  // the index, and for an older version the record has to be read. The returned key points into `entry`.
  [[nodiscard]] PairHead head_of(const IndexEntry& entry, RecordId id, WorkBudget& budget) const;

  struct CompareProgress {
    // The next key to examine in the range of a transaction's Compare. The caller initializes it to Compare::key.
    std::string cursor;
    bool has_keys = false;
  };
  // Evaluates a compare of a transaction, which succeeds only if it is true for every key in its range. Returns nullopt
  // if the budget ran out first.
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
