// LeaseTable: the leases of the store, and the keys that each one holds. Owned by the Store and used on its thread. Pure,
// deterministic, without a clock: it does not know when a lease expires.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <map>
#include <set>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "kv/record.hpp"

namespace whitewater::kv {

// As in etcd.
inline constexpr std::int64_t ttl_seconds_max = 9'000'000'000;
// Clocks count 30 years of a lease at most. A sum of several such times still fits a Duration.
inline constexpr std::int64_t counted_seconds_max = 1'000'000'000;

class IndexEntry;

class LeaseTable {
 public:
  using Keys = std::set<std::string_view>;  // the bytes are in the index, which keeps a key while it is alive
  struct Entry {
    Lease lease;      // id 0: the record of a lease with these keys has not been restored yet
    RecordId record;  // where it is kept
    Keys keys;
  };

  // Null when there is no such lease.
  [[nodiscard]] const Entry* find(LeaseId id) const;
  // Before many are read, so that the waits for the memory overlap.
  void prefetch(std::span<const LeaseId> ids) const;
  [[nodiscard]] const std::map<LeaseId, Entry>& all() const { return leases_; }
  // With what the lessor keeps for each lease.
  [[nodiscard]] std::uint64_t memory_bytes() const;
  // Of all leases and the names of their records, without their keys.
  [[nodiscard]] std::uint64_t digest() const { return digest_; }
  // Adds or changes a lease.
  void set(const Lease& lease, RecordId record);
  // Its keys have been deleted.
  void remove(LeaseId id);
  // The key was put with this lease; 0: without one, or it was deleted.
  void attach(const IndexEntry& key, LeaseId id);
  // 0: it has none.
  [[nodiscard]] LeaseId lease_of(const IndexEntry& key) const;

  // A lease of a store that is being opened. Returns what is wrong with it; null: nothing.
  [[nodiscard]] const char* restore(const Lease& lease, RecordId id);
  // What is wrong with all of them together; null: nothing.
  [[nodiscard]] const char* check_restored() const;
  void check_basic() const;

 private:
  // Not a hash table, which would hold the reactor when it grows. Its order reaches no output.
  using Attached = std::map<const IndexEntry*, LeaseId>;
  void detach(Attached::iterator attached);
  Entry& entry_of(LeaseId id);

  std::map<LeaseId, Entry> leases_;
  boost::unordered_flat_map<LeaseId, Entry*> by_id_;  // for renewals, which would search the map several times each
  Attached attached_;
  std::uint64_t digest_ = 0;
};

}  // namespace whitewater::kv
