// KeyIndex: every key with its revision history since the last compaction, in key order, with counts. Owned by the
// Store and used on its thread. Holds no values: it says which record (record.hpp) answers a read. Pure, deterministic.
//
// Cost: a key takes 40 bytes, its own bytes and 8 to 16 in its leaf; each older revision 16. The count of a range now is
// two descents. The count at an earlier revision is that count less what was created and deleted since (the count log,
// which keeps the newest of these changes), or a walk over the range's keys, whichever is less work.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/counted_tree.hpp"
#include "kv/kept_tombstones.hpp"
#include "kv/recent_keys.hpp"
#include "kv/work_budget.hpp"

namespace whitewater::kv {

// A request's key and range_end in etcd's meaning. Points into the request.
class KeyRange {
 public:
  KeyRange(std::string_view key, std::string_view range_end)
      : begin_(key), end_(range_end), is_single_(range_end.empty()), is_open_(range_end == std::string_view("\0", 1)) {}
  [[nodiscard]] static KeyRange everything() { return {std::string_view("\0", 1), std::string_view("\0", 1)}; }

  [[nodiscard]] std::string_view begin() const { return begin_; }
  [[nodiscard]] std::string_view end() const { return end_; }  // only of a half-open range
  [[nodiscard]] bool is_single() const { return is_single_; }
  [[nodiscard]] bool is_open() const { return is_open_; }  // no upper bound
  [[nodiscard]] bool is_past(std::string_view key) const {
    return is_single_ ? key != begin_ : !is_open_ && key >= end_;
  }
  [[nodiscard]] bool contains(std::string_view key) const { return key >= begin_ && !is_past(key); }

 private:
  std::string_view begin_;
  std::string_view end_;
  bool is_single_;
  bool is_open_;
};

// Records of one key that a compaction has made obsolete: its `count` oldest.
struct ObsoleteRecords {
  IndexEntry* entry = nullptr;
  std::size_t count = 0;
  bool keeps_tombstone = false;  // the key leaves the index, and its last record goes to the KeptTombstones
};

class KeyIndex {
 public:
  static constexpr std::size_t count_log_max = 1UL << 16;

  // Fills an empty index with keys in ascending order, each with its records from the oldest on. The index is whole once
  // the builder is gone. It has no count log for these records.
  class Builder {
   public:
    explicit Builder(KeyIndex& index) : index_(index), tree_(index.tree_) {}
    const IndexEntry& add_key(std::string_view key) {
      entry_ = tree_.append(key);
      index_.entry_bytes_ += entry_->memory_bytes();
      return *entry_;
    }
    void add_record(RecordId id, PutOutcome outcome, std::size_t value_bytes) {
      index_.push(*entry_, id, outcome, value_bytes);
    }

   private:
    KeyIndex& index_;
    CountedTree::Builder tree_;
    IndexEntry* entry_ = nullptr;
  };

  // Changes; `id` is newer than every record so far.
  const IndexEntry& put(std::string_view key, RecordId id, std::size_t value_bytes);
  // False, and nothing happens, when the key is not alive.
  bool remove(std::string_view key, RecordId id);
  // Rebuilds the index: like put or remove, with the outcome taken from the record (version 0: a tombstone). Changes up
  // to `compacted` are not entered into the count log. Null for a tombstone that needs no entry.
  const IndexEntry* restore(std::string_view key, RecordId id, PutOutcome outcome, std::size_t value_bytes,
                            Revision compacted);

  // Null when the index has no record of the key.
  [[nodiscard]] const IndexEntry* find(std::string_view key) const { return look_up(key); }
  // The same for a key that nobody will ask for again soon.
  [[nodiscard]] const IndexEntry* find_seldom(std::string_view key) const { return tree_.find(key); }
  [[nodiscard]] RecentKeys::Entries prefetch(std::span<const std::string_view> keys) const {
    return recent_.prefetch(keys);
  }
  // The newest record's entry, when the key is alive now.
  [[nodiscard]] const IndexEntry* find_alive(std::string_view key) const;
  // Offers the entries of the range to `take`, dead ones too, in key order from the key `cursor` on. True when all were
  // taken. When `take` refuses one or the budget is spent, `cursor` is where to go on. `take` may remove() its key.
  template <class Take>
  bool scan(std::string& cursor, const KeyRange& range, WorkBudget& budget, Take take) const {
    if (range.is_past(cursor)) return true;
    if (range.is_single()) {
      const IndexEntry* only = find(cursor);
      if (only == nullptr) return true;
      if (budget.is_spent() || !take(*only)) return false;
      budget.spend(1);
      return true;
    }
    const IndexEntry* end = range.is_open() ? nullptr : first_from(range.end());
    for (auto place = tree_.lower_bound(cursor); place.is_valid(); place.next()) {
      const IndexEntry* entry = place.entry();
      if (entry == end) break;
      if (budget.is_spent() || !take(*entry)) {
        cursor = entry->key();
        return false;
      }
      budget.spend(1);
    }
    return true;
  }
  // The first revision from `from` on that has changed a key of the range; nothing: there is none. A range of many keys
  // is not looked through: then it is `from`, although that may be too early.
  [[nodiscard]] std::optional<Revision> first_change(const KeyRange& range, Revision from) const;
  // How many keys of the range are alive at `at`. Nothing when the caller has to scan() for it.
  [[nodiscard]] std::optional<std::size_t> count(const KeyRange& range, ReadPoint at, WorkBudget& budget) const;
  [[nodiscard]] std::size_t keys_alive() const { return tree_.size().alive; }
  // What all records take, each with its name; see ValueSize for how exact that is. The same on every member whose
  // compaction has come as far.
  [[nodiscard]] std::uint64_t record_bytes() const { return record_bytes_ + kept_.record_bytes(); }
  // What the keys and their history take in memory; the same on these members too.
  [[nodiscard]] std::uint64_t memory_bytes() const;
  [[nodiscard]] CountedTree::Cursor begin() const { return tree_.begin(); }
  [[nodiscard]] CountedTree::Cursor lower_bound(std::string_view key) const { return tree_.lower_bound(key); }

  // Logical compaction: counts at revisions below are no longer asked for.
  void forget_counts(Revision compacted);
  // Physical compaction. Which records are obsolete, from the key `cursor` on: those before the last one at or below
  // `compacted`, and that one too when it is a tombstone below `compacted` (a tombstone of exactly that revision stays
  // for watchers). Stops after `records_max` records or `keys_max` keys; then `cursor` is where to go on and true is
  // returned.
  bool collect_obsolete(std::string& cursor, Revision compacted, std::size_t records_max, std::size_t keys_max,
                        std::vector<ObsoleteRecords>& out) const;
  // Forgets these records; an entry without records is deleted.
  void drop(const ObsoleteRecords& obsolete);
  [[nodiscard]] KeptTombstones& kept_tombstones() { return kept_; }

  void check_basic() const;

 private:
  // One creation or deletion of a key: what a count at an earlier revision takes back. The entry outlives it: entries
  // go only when all their records are compacted, and then so is the log.
  struct CountChange {
    Revision main = 0;
    const IndexEntry* entry = nullptr;
    [[nodiscard]] bool is_creation() const { return main > 0; }
    [[nodiscard]] Revision revision() const { return main > 0 ? main : -main; }
  };

  [[nodiscard]] IndexEntry* look_up(std::string_view key) const;
  void push(IndexEntry& entry, RecordId id, PutOutcome outcome, std::size_t value_bytes);
  IndexEntry* insert(CountedTree::Path& path, std::string_view key);
  void record(CountedTree::Path& path, IndexEntry* entry, RecordId id, PutOutcome outcome, std::size_t value_bytes);
  [[nodiscard]] const IndexEntry* first_from(std::string_view key) const;
  [[nodiscard]] std::size_t count_now(const KeyRange& range) const;
  [[nodiscard]] std::size_t entries_in(const KeyRange& range) const;

  CountedTree tree_;
  mutable RecentKeys recent_;
  std::deque<CountChange> count_log_;  // ascending revisions; creations positive, deletions negative
  Revision counts_from_ = 0;           // the count log has every change after this revision
  KeptTombstones kept_;
  std::uint64_t record_bytes_ = 0;  // of the entries' records
  std::uint64_t entry_bytes_ = 0;   // IndexEntry::memory_bytes
};

}  // namespace whitewater::kv
