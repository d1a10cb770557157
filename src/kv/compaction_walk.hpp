// CompactionWalk makes one pass over all keys and removes the records that a compaction has made obsolete. It works in
// bounded steps, and the store keeps running between them. The pass finds the obsolete records by itself, so writes do
// not have to track them. After a crash the pass starts over and finds only the remaining records. The Store owns the
// walk and uses it on its thread.
//
// The walk first drops a large batch of records from the index. It then erases them from the backend in revision order,
// which is the order of the backend's files. Erasing in key order would make the backend rewrite every file many times.
#pragma once

#include <bitset>
#include <map>
#include <string>
#include <vector>

#include "kv/backend.hpp"
#include "kv/index.hpp"

namespace whitewater::kv {

class CompactionWalk {
 public:
  // step() visits at most `records_max * keys_per_record` keys. This keeps a step short even if it finds no obsolete
  // records.
  static constexpr std::size_t keys_per_record = 8;

  enum class Step : std::uint8_t {
    more,      // Work remains, so call step() again.
    busy,      // The backend refused the write and nothing was erased. Retry later.
    finished,  // The compaction has erased all obsolete records, and the store's metadata marks it as finished.
  };

  // Set `may_be_erased` if the index was loaded from a saved image. An earlier run of the process may then have erased
  // some of the obsolete records that the index still lists.
  explicit CompactionWalk(Revision compacted, bool may_be_erased = false)
      : compacted_(compacted), may_be_erased_(may_be_erased) {}
  Step step(KeyIndex& index, Backend& backend, std::size_t records_max);
  [[nodiscard]] bool is_erasing() const { return is_erasing_; }

 private:
  static constexpr Revision period_revisions = 1024;

  // The ids of the records that a compaction will erase from one span of `period_revisions` consecutive revisions. Each
  // key's records are erased from oldest to newest, so a crash leaves no gap in a key's history.
  //
  // Most revisions change a single key, so most records have sub-revision 0. Such ids need only one bit each in
  // `firsts`. The first id with another sub-revision switches the whole span to the list `ids`.
  struct Period {
    std::bitset<period_revisions> firsts;
    // The ids of the obsolete records to erase. It stays empty as long as the bitmap `firsts` can represent them all,
    // and replaces the bitmap after that.
    std::vector<RecordId> ids;
    std::size_t erased_count = 0;

    void list_firsts(Revision number);
  };

  void add(RecordId id);
  void gather(KeyIndex& index, std::size_t records_max);
  [[nodiscard]] Step erase(Backend& backend, std::size_t records_max);
  [[nodiscard]] bool write_step(Backend& backend, std::span<const RecordId> erases, const StoreMeta& meta) const;

  Revision compacted_;
  bool may_be_erased_;
  std::string cursor_;  // The key at which the compaction resumes its search of the key index for obsolete records.
  bool has_more_keys_ = true;
  // The records that were dropped from the index but are not yet erased from the backend.
  std::map<Revision, Period> gathered_;
  std::size_t gathered_count_ = 0;
  std::size_t gathered_bytes_ = 0;
  std::size_t gathered_bytes_max_ = 0;
  // True while step() erases the records in `gathered_` from the backend, and false while it searches the index for
  // more obsolete records.
  bool is_erasing_ = false;
};

}  // namespace whitewater::kv
