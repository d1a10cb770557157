// KeyIndex holds every key in order, with its revision history since the last compaction, and can count the keys of a
// range. It holds no values, and only determines which record (record.hpp) a read needs. The Store owns it and uses it
// on its thread. It is deterministic and does no I/O.
//
// A key takes 40 bytes, plus its own length, plus 8 to 16 bytes in its leaf. Each older revision takes 16 bytes.
//
// Counting a range at the current revision takes two descents of the tree. For an earlier revision, the index starts
// from the current count and undoes the creations and deletions since then. It keeps the newest of these changes in the
// "count log". If it is less work to walk over the keys of the range, the caller does that instead.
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

// The key range that a request's `key` and `range_end` describe, with etcd's semantics. It points into the request's
// strings and does not own them.
class KeyRange {
 public:
  KeyRange(std::string_view key, std::string_view range_end)
      : begin_(key), end_(range_end), is_single_(range_end.empty()), is_open_(range_end == std::string_view("\0", 1)) {}
  [[nodiscard]] static KeyRange everything() { return {std::string_view("\0", 1), std::string_view("\0", 1)}; }

  [[nodiscard]] std::string_view begin() const { return begin_; }
  // Returns the exclusive upper bound. It is meaningful only if neither is_single() nor is_open() is true.
  [[nodiscard]] std::string_view end() const { return end_; }
  [[nodiscard]] bool is_single() const { return is_single_; }
  [[nodiscard]] bool is_open() const { return is_open_; }  // Returns true if the range has no upper bound.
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

// Identifies the `count` oldest records of one key, which a compaction has made obsolete.
struct ObsoleteRecords {
  IndexEntry* entry = nullptr;
  std::size_t count = 0;
  // If true, the key is removed from the index, and its last record (a tombstone) moves to KeptTombstones.
  bool keeps_tombstone = false;
};

class KeyIndex {
 public:
  static constexpr std::size_t count_log_max = 1UL << 16;

  // Bulk-loads an empty index. Keys must be added in ascending order, each followed by its records from oldest to
  // newest. The index is valid only after the builder has been destroyed. The builder does not fill `count_log_`, the
  // list of creations and deletions from which count() derives the number of keys at an earlier revision.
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

  // Records a put of `key`. Here and in remove(), `id` must be newer than every record so far.
  const IndexEntry& put(std::string_view key, RecordId id, std::size_t value_bytes);
  // Records the deletion of `key`. Returns false and changes nothing if the key does not currently exist.
  bool remove(std::string_view key, RecordId id);
  // Adds a stored record while the index is being rebuilt. `outcome` is the record's creation revision and version, and
  // is all zero for a tombstone. Changes up to `compacted` are not entered into count_log_. Returns null for a
  // tombstone that needs no index entry.
  const IndexEntry* restore(std::string_view key, RecordId id, PutOutcome outcome, std::size_t value_bytes,
                            Revision compacted);

  // Returns the entry for `key`, or null if the index has no record of that key.
  [[nodiscard]] const IndexEntry* find(std::string_view key) const { return look_up(key); }
  // Works like find(), but bypasses the cache of recent keys. Use it for a key that will not be looked up again soon.
  [[nodiscard]] const IndexEntry* find_seldom(std::string_view key) const { return tree_.find(key); }
  [[nodiscard]] RecentKeys::Entries prefetch(std::span<const std::string_view> keys) const {
    return recent_.prefetch(keys);
  }
  // Returns the entry for `key` if the key currently exists, and null if it is unknown or deleted.
  [[nodiscard]] const IndexEntry* find_alive(std::string_view key) const;
  // Calls `take` for each entry of `range` in key order, starting at the key `cursor` and including deleted keys.
  // Returns true if `take` accepted all entries. If `take` returns false or the budget runs out, it returns false and
  // leaves the key at which to resume in `cursor`. `take` may call remove() for the key that it is given.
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
  // Returns the first revision at or after `from` that changed a key in `range`, or nullopt if there is none. If the
  // range has many keys, it gives up and returns `from`, which may be earlier than the real first change.
  [[nodiscard]] std::optional<Revision> first_change(const KeyRange& range, Revision from) const;
  // Returns the number of keys in `range` that exist at `at`. Returns nullopt if the caller has to count them with
  // scan() instead.
  [[nodiscard]] std::optional<std::size_t> count(const KeyRange& range, ReadPoint at, WorkBudget& budget) const;
  [[nodiscard]] std::size_t keys_alive() const { return tree_.size().alive; }
  // Returns the total size of all records, including their ids. Value sizes are rounded as ValueSize describes. The
  // result is the same on all members whose compaction has made the same progress.
  [[nodiscard]] std::uint64_t record_bytes() const { return record_bytes_ + kept_.record_bytes(); }
  // Returns the memory that the keys and their history use. The result is the same on all members whose compaction has
  // made the same progress.
  [[nodiscard]] std::uint64_t memory_bytes() const;
  [[nodiscard]] CountedTree::Cursor begin() const { return tree_.begin(); }
  [[nodiscard]] CountedTree::Cursor lower_bound(std::string_view key) const { return tree_.lower_bound(key); }

  // Discards the data that is needed only for counting keys at revisions below `compacted`. This is the index's part of
  // a logical compaction.
  void forget_counts(Revision compacted);
  // Appends the records that physical compaction may remove to `out`, starting at the key `cursor`. For each key, these
  // are all records before its last one at or below `compacted`. That last record is obsolete too if it is a tombstone
  // below `compacted`. A tombstone at exactly that revision is kept for watchers.
  //
  // Returns true if it stopped early, after `records_max` records or `keys_max` keys. `cursor` is then the key at which
  // to resume.
  bool collect_obsolete(std::string& cursor, Revision compacted, std::size_t records_max, std::size_t keys_max,
                        std::vector<ObsoleteRecords>& out) const;
  // Removes the given records from the index. If the key has no records left, its entry is deleted.
  void drop(const ObsoleteRecords& obsolete);
  [[nodiscard]] KeptTombstones& kept_tombstones() { return kept_; }

  void check_basic() const;

 private:
  // One creation or deletion of a key. To count the keys of a range at an earlier revision, count() starts from the
  // current number and undoes these changes. `entry` never dangles: an entry is freed only when all its records are
  // compacted, and by then its changes have been dropped from count_log_.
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
  // The recent creations and deletions of keys in revision order. A deletion is stored with a negated revision.
  std::deque<CountChange> count_log_;
  Revision counts_from_ = 0;  // count_log_ contains every creation and deletion after this revision.
  KeptTombstones kept_;
  std::uint64_t record_bytes_ = 0;  // The total stored size of the records of all entries in the tree.
  std::uint64_t entry_bytes_ = 0;   // The sum of IndexEntry::memory_bytes() over all entries.
};

}  // namespace whitewater::kv
