// KeptTombstones tracks the tombstones that are still in the backend although their keys have been removed from the
// index. A watch may start at the compacted revision, so the tombstones of that revision must stay until the next
// compaction. No read needs their keys. If the keys stayed in the index, deleting everything and then compacting would
// free no memory. KeyIndex owns this object, which does no I/O.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <vector>

#include "kv/record.hpp"

namespace whitewater::kv {

class KeptTombstones {
 public:
  // Adds `count` tombstones with consecutive ids that start at `first`. `record_bytes` is their total size.
  void add(RecordId first, std::uint64_t record_bytes, std::uint32_t count = 1);
  // Calls `visit` for each run of consecutive tombstones. Passing the same values to add() would rebuild this object.
  void for_each(
      const std::function<void(RecordId first, std::uint32_t count, std::uint64_t record_bytes)>& visit) const;
  // Returns up to `count_max` tombstones whose revision is below `compacted`, in the order that forget() expects.
  [[nodiscard]] std::vector<RecordId> obsolete(Revision compacted, std::size_t count_max) const;
  // Removes `ids` after the backend has erased them. They must be a result of obsolete().
  void forget(std::span<const RecordId> ids);
  // Removes all tombstones whose revision is below `compacted`, after the backend has erased them. It drops whole
  // revisions at once, so it stays fast even if a corrupt file has claimed billions of tombstones.
  void forget_below(Revision compacted);

  // Returns the revision of the newest tombstone, or zero if there are no tombstones.
  [[nodiscard]] Revision newest_revision() const { return revisions_.empty() ? 0 : revisions_.rbegin()->first; }
  // Returns the total size of the tombstones. Sizes are tracked per revision, so the total decreases only when a
  // revision's last tombstone is removed.
  [[nodiscard]] std::uint64_t record_bytes() const { return record_bytes_; }

 private:
  struct Subs {
    std::uint32_t begin = 0;
    std::uint32_t end = 0;
  };
  struct OfRevision {
    // Runs of consecutive sub-revisions. The tombstones of one range deletion form a single run.
    std::vector<Subs> runs;
    std::uint64_t record_bytes = 0;
  };

  std::map<Revision, OfRevision> revisions_;
  std::uint64_t record_bytes_ = 0;
};

}  // namespace whitewater::kv
