// LeaseTable holds the store's leases and the keys that are attached to each. It has no clock, so it does not know when
// a lease expires. The Store owns it and uses it on its thread. It is deterministic and does no I/O.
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

// The maximum TTL of a lease, which is the same as in etcd.
inline constexpr std::int64_t ttl_seconds_max = 9'000'000'000;
// Timers treat a longer TTL as this many seconds (about 30 years), so that a sum of several such times still fits in a
// Duration.
inline constexpr std::int64_t counted_seconds_max = 1'000'000'000;

class IndexEntry;

class LeaseTable {
 public:
  // The views point into the key index, which keeps a key's bytes as long as the key exists.
  using Keys = std::set<std::string_view>;
  struct Entry {
    // While the store is being opened, `lease.id` is 0 if keys of the lease have been loaded but its own record has
    // not.
    Lease lease;
    RecordId record;  // The id of the record that stores the lease.
    Keys keys;
  };

  // Returns the lease with this id, or null if there is none.
  [[nodiscard]] const Entry* find(LeaseId id) const;
  // Prefetches the given leases into the CPU cache. Call it before reading many leases, so that their cache misses
  // overlap.
  void prefetch(std::span<const LeaseId> ids) const;
  [[nodiscard]] const std::map<LeaseId, Entry>& all() const { return leases_; }
  // Estimates the memory that the leases use, including the state that the lessor keeps for each lease.
  [[nodiscard]] std::uint64_t memory_bytes() const;
  // Returns a digest of all leases and the ids of their records. It does not cover the attached keys.
  [[nodiscard]] std::uint64_t digest() const { return digest_; }
  // Adds or changes a lease.
  void set(const Lease& lease, RecordId record);
  // Removes a lease. Its keys must already have been deleted.
  void remove(LeaseId id);
  // Attaches `key` to the lease `id`, and detaches it from any previous lease. Pass 0 if the key was put without a
  // lease or was deleted.
  void attach(const IndexEntry& key, LeaseId id);
  // Returns the lease that `key` is attached to, or 0 if it has none.
  [[nodiscard]] LeaseId lease_of(const IndexEntry& key) const;

  // Loads one stored lease while the store is being opened. Returns a description of the problem if the lease is
  // invalid, and null otherwise.
  [[nodiscard]] const char* restore(const Lease& lease, RecordId id);
  // Checks, after all records are loaded, that every lease that a key refers to exists. Returns a description of the
  // problem, or null if there is none.
  [[nodiscard]] const char* check_restored() const;
  void check_basic() const;

 private:
  // This is not a hash table, because rehashing a large one would stall the reactor thread. The map is ordered by
  // pointer, but that order never affects any output.
  using Attached = std::map<const IndexEntry*, LeaseId>;
  void detach(Attached::iterator attached);
  Entry& entry_of(LeaseId id);

  std::map<LeaseId, Entry> leases_;
  // A hash index into leases_. It speeds up renewals, each of which would otherwise search that map several times.
  boost::unordered_flat_map<LeaseId, Entry*> by_id_;
  Attached attached_;
  std::uint64_t digest_ = 0;
};

}  // namespace whitewater::kv
