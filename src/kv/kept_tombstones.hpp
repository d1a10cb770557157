// KeptTombstones: tombstones that are still in the backend, and whose keys have left the index. A watch may begin at
// the compacted revision, so the tombstones of that revision stay until the next compaction. No read needs their keys.
// If these stayed in the index, "delete everything, then compact" would free no memory. Owned by KeyIndex; pure.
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
  // So many with consecutive names, and what they take together.
  void add(RecordId first, std::uint64_t record_bytes, std::uint32_t count = 1);
  // Calls that would add() them all again.
  void for_each(
      const std::function<void(RecordId first, std::uint32_t count, std::uint64_t record_bytes)>& visit) const;
  // Up to `count_max` of the revisions below `compacted`, in the order in which forget() takes them.
  [[nodiscard]] std::vector<RecordId> obsolete(Revision compacted, std::size_t count_max) const;
  // The backend has erased what obsolete() returned.
  void forget(std::span<const RecordId> ids);
  // The backend has erased all of the revisions below `compacted`. The time does not depend on their count, which an
  // image only claims.
  void forget_below(Revision compacted);

  // Zero when there is none.
  [[nodiscard]] Revision newest_revision() const { return revisions_.empty() ? 0 : revisions_.rbegin()->first; }
  // A revision counts in full until its last tombstone is forgotten.
  [[nodiscard]] std::uint64_t record_bytes() const { return record_bytes_; }

 private:
  struct Subs {
    std::uint32_t begin = 0;
    std::uint32_t end = 0;
  };
  struct OfRevision {
    std::vector<Subs> runs;  // the deletion of a range is one run
    std::uint64_t record_bytes = 0;
  };

  std::map<Revision, OfRevision> revisions_;
  std::uint64_t record_bytes_ = 0;
};

}  // namespace whitewater::kv
