// LeaseTable: the leases of the store, and the keys that each one holds. Owned by the Store and used on its thread. Pure,
// deterministic, without a clock: it does not know when a lease expires.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "kv/record.hpp"

namespace whitewater::kv {

class AuthTable;
class KeyIndex;

class LeaseTable {
 public:
  using Keys = std::set<std::string, std::less<>>;
  struct Entry {
    Lease lease;      // id 0: the record of a lease with these keys has not been restored yet
    RecordId record;  // where it is kept
    Keys keys;
  };

  // Null when there is no such lease.
  [[nodiscard]] const Entry* find(LeaseId id) const;
  [[nodiscard]] const std::map<LeaseId, Entry>& all() const { return leases_; }
  [[nodiscard]] bool is_attached(std::string_view key) const { return !attached_.empty() && attached_.contains(key); }
  // Adds or changes a lease.
  void set(const Lease& lease, RecordId record);
  // Its keys have been deleted.
  void remove(LeaseId id);
  // The key was put with this lease; 0: without one, or it was deleted. `key` is not one of the table's own.
  void attach(std::string_view key, LeaseId id);

  // A record of a store that is being opened, in the order of history. Returns what is wrong with it; null: nothing.
  [[nodiscard]] const char* restore(const CheckedRecord& checked, RecordId id);
  // What is wrong with all of them together; null: nothing.
  [[nodiscard]] const char* check_restored() const;
  void check_basic() const;

 private:
  using Attached = std::unordered_map<std::string_view, LeaseId>;
  void detach(Attached::iterator attached);

  std::map<LeaseId, Entry> leases_;
  Attached attached_;  // the key's bytes are in its lease's entry
};

// Enters a record into the indexes. Returns what is wrong with it; null: nothing.
[[nodiscard]] const char* restore(const CheckedRecord& checked, RecordId id, Revision compacted, KeyIndex& keys,
                                  LeaseTable& leases, AuthTable& auth);

}  // namespace whitewater::kv
