// QuotaTable holds the quota of each key prefix, and the current usage under that prefix. The usage is not persisted.
// It is derived from the key index, so it is the same on every member at each log entry. The Store owns the table,
// which is used only on the store's thread. The class is deterministic and does no I/O. QuotaCheck decides whether a
// write is refused.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "kv/index.hpp"
#include "kv/prefix_use.hpp"

namespace whitewater::kv {

// Adds up the usage of all keys with one prefix, over several calls. No key may change between the calls.
class UsageCount {
 public:
  explicit UsageCount(const std::string& prefix) : prefix_(prefix), cursor_(prefix) {}

  // Continues counting, and returns false if the budget ran out before all keys were counted.
  [[nodiscard]] bool count_some(const KeyIndex& index, WorkBudget& budget);
  [[nodiscard]] KeyUsage used() const { return used_; }

 private:
  std::string prefix_;
  std::string cursor_;
  KeyUsage used_;
};

// Returns the quota usage of a key. The usage is zero if the key is deleted or `entry` is null.
[[nodiscard]] KeyUsage usage_of(const IndexEntry* entry);

class QuotaTable {
 public:
  struct Entry : QuotaUse {
    RecordId record;
    Entry* outer = nullptr;  // The closest enclosing quota (the longest prefix of this quota's prefix), or null.
  };

  QuotaTable() = default;
  ~QuotaTable() = default;
  QuotaTable(const QuotaTable&) = delete;
  QuotaTable& operator=(const QuotaTable&) = delete;

  [[nodiscard]] bool empty() const { return entries_.empty(); }
  // Returns all quotas, sorted by prefix. set() and remove() invalidate pointers to the entries.
  [[nodiscard]] std::span<const Entry> all() const { return entries_; }
  // Returns the quota with exactly this prefix, or null if there is none.
  [[nodiscard]] const Entry* find(std::string_view prefix) const;
  // Returns the quota with the longest prefix that matches `key`, or null if none matches. Entry::outer links to the
  // other quotas that apply to the key.
  [[nodiscard]] Entry* innermost(std::string_view key);

  void set(const Quota& quota, KeyUsage used, RecordId record);
  void remove(std::string_view prefix);

  // Adds a quota record while the store is being opened. Returns a description of the problem if the record is invalid,
  // and null otherwise.
  [[nodiscard]] const char* restore(const Quota& quota, RecordId id);
  // Computes the usage of every quota from `index`. Call it after all records of the store have been restored.
  void count_restored(const KeyIndex& index);
  // Returns a digest of the quota records, their ids and their usage. It is zero if there are no quotas.
  [[nodiscard]] std::uint64_t digest() const { return digest_; }
  // Adds the change in one key's usage to `innermost` and to every quota that encloses it.
  void add_use(Entry* innermost, KeyUsage change);
  void check_basic(const KeyIndex& index) const;

 private:
  void on_entries_changed();

  std::vector<Entry> entries_;
  std::uint64_t digest_ = 0;
};

}  // namespace whitewater::kv
