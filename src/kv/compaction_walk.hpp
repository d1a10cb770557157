// CompactionWalk: one pass over the keys that removes what a compaction made obsolete, in bounded steps between which
// the store goes on. Owned by the Store, on its thread. It looks at every key, so that nothing has to be kept per
// record until the record becomes obsolete. After a crash the pass starts again and finds only what is left.
//
// The index forgets many records first. The backend then erases them in the order of history, which is that of its files.
// Erases in the order of the keys would have it rewrite every file again and again.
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
  // Keys looked at for each record that may be removed in a step: a step without finds is bounded too.
  static constexpr std::size_t keys_per_record = 8;

  enum class Step : std::uint8_t {
    more,      // call again
    busy,      // the backend refused; nothing happened, call again later
    finished,  // and the backend knows
  };

  // `may_be_erased`: the index comes from an image, and an earlier run may have erased some of the obsolete records.
  explicit CompactionWalk(Revision compacted, bool may_be_erased = false)
      : compacted_(compacted), may_be_erased_(may_be_erased) {}
  Step step(KeyIndex& index, Backend& backend, std::size_t records_max);
  [[nodiscard]] bool is_erasing() const { return is_erasing_; }

 private:
  static constexpr Revision period_revisions = 1024;

  // Records of neighbouring revisions. Those of one key are in ascending order, so a crash leaves no gap in a history.
  // While each is the first of its revision, it takes one bit.
  struct Period {
    std::bitset<period_revisions> firsts;
    std::vector<RecordId> ids;  // in place of `firsts`
    std::size_t erased_count = 0;

    void list_firsts(Revision number);
  };

  void add(RecordId id);
  void gather(KeyIndex& index, std::size_t records_max);
  [[nodiscard]] Step erase(Backend& backend, std::size_t records_max);
  [[nodiscard]] bool write_step(Backend& backend, std::span<const RecordId> erases, const StoreMeta& meta) const;

  Revision compacted_;
  bool may_be_erased_;
  std::string cursor_;  // the key to go on from
  bool has_more_keys_ = true;
  std::map<Revision, Period> gathered_;  // what only the backend still has
  std::size_t gathered_count_ = 0;
  std::size_t gathered_bytes_ = 0;
  std::size_t gathered_bytes_max_ = 0;
  bool is_erasing_ = false;  // until nothing is gathered
};

}  // namespace whitewater::kv
