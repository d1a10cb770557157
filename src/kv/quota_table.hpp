// QuotaTable: the limits by prefix, each with what its keys take now. That use is not stored: it follows from the index, so
// it is the same on every member at each entry of the log. Owned by the Store and used on its thread. Pure and
// deterministic. Whether a write is refused is QuotaCheck's decision.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "kv/index.hpp"
#include "kv/prefix_use.hpp"

namespace whitewater::kv {

// Adds up the keys of one prefix, in slices. No key may change meanwhile.
class UsageCount {
 public:
  explicit UsageCount(const std::string& prefix) : prefix_(prefix), cursor_(prefix) {}

  // False when the budget was not enough.
  [[nodiscard]] bool count_some(const KeyIndex& index, WorkBudget& budget);
  [[nodiscard]] KeyUsage used() const { return used_; }

 private:
  std::string prefix_;
  std::string cursor_;
  KeyUsage used_;
};

// Nothing for a key that is not alive, and for null.
[[nodiscard]] KeyUsage usage_of(const IndexEntry* entry);

class QuotaTable {
 public:
  struct Entry : QuotaUse {
    RecordId record;
    Entry* outer = nullptr;  // the quota with the longest prefix of this one's
  };

  QuotaTable() = default;
  ~QuotaTable() = default;
  QuotaTable(const QuotaTable&) = delete;
  QuotaTable& operator=(const QuotaTable&) = delete;

  [[nodiscard]] bool empty() const { return entries_.empty(); }
  // In the order of their prefixes. Entries move at each set() and remove().
  [[nodiscard]] std::span<const Entry> all() const { return entries_; }
  // Null when there is none.
  [[nodiscard]] const Entry* find(std::string_view prefix) const;
  // The quota with the longest prefix of this key; null: none. `outer` leads to the key's other quotas.
  [[nodiscard]] Entry* innermost(std::string_view key);

  void set(const Quota& quota, KeyUsage used, RecordId record);
  void remove(std::string_view prefix);

  // A record of a store that is being opened. Returns what is wrong with it; null: nothing.
  [[nodiscard]] const char* restore(const Quota& quota, RecordId id);
  // After the last record.
  void count_restored(const KeyIndex& index);
  // Of the records, their names, and the use. Zero without quotas.
  [[nodiscard]] std::uint64_t digest() const { return digest_; }
  // Adds a change of one key to all its quotas.
  void add_use(Entry* innermost, KeyUsage change);
  void check_basic(const KeyIndex& index) const;

 private:
  void on_entries_changed();

  std::vector<Entry> entries_;
  std::uint64_t digest_ = 0;
};

}  // namespace whitewater::kv
