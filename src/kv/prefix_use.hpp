// These types describe the size and the request load of the keys under a prefix, as quotas and `whitewater top` count
// them. They are plain data, and any thread may use them.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "kv/types.hpp"

namespace whitewater::kv {

// The number and size of a set of existing keys, or a change in those two figures.
struct KeyUsage {
  std::int64_t keys = 0;
  std::int64_t bytes = 0;  // The total size of the keys and their values.

  [[nodiscard]] static KeyUsage of_pair(std::size_t key_bytes, std::size_t value_bytes) {
    return {1, static_cast<std::int64_t>(key_bytes + value_bytes)};
  }
  void operator+=(const KeyUsage& more) {
    keys += more.keys;
    bytes += more.bytes;
  }
  void operator-=(const KeyUsage& less) {
    keys -= less.keys;
    bytes -= less.bytes;
  }
  bool operator==(const KeyUsage&) const = default;
};

struct QuotaUse {
  static constexpr double warning_ratio = 0.8;

  Quota quota;
  KeyUsage used{};
  // The number of requests that this quota has rejected since this member opened its store.
  std::uint64_t refusals = 0;

  // Returns the used fraction of the key limit or the byte limit, whichever is higher. A result of 1 means that the
  // limit is reached.
  [[nodiscard]] double ratio() const {
    const auto of = [](std::int64_t count, std::uint64_t limit) {
      if (limit == Quota::no_limit) return 0.0;
      return static_cast<double>(count) / static_cast<double>(std::max<std::uint64_t>(limit, 1));
    };
    return std::max(of(used.keys, quota.keys_max), of(used.bytes, quota.bytes_max));
  }
  [[nodiscard]] bool is_near() const { return ratio() >= warning_ratio; }
  // Returns true if one more key of average size would exceed the quota.
  [[nodiscard]] bool is_reached() const {
    const std::int64_t average_bytes = used.keys == 0 ? 1 : used.bytes / used.keys;
    return static_cast<std::uint64_t>(used.keys) >= quota.keys_max ||
           static_cast<std::uint64_t>(used.bytes + average_bytes) > quota.bytes_max;
  }
};

// The load that client requests put on a set of keys.
struct CallLoad {
  std::uint64_t reads = 0;
  std::uint64_t tried_writes = 0;  // The number of writes, including those that fail or are rejected.
  std::uint64_t bytes = 0;         // The size of the key-value pairs that are read or submitted for writing.

  // Estimates the CPU time of this load. The unit is one read of a small key.
  [[nodiscard]] double cost() const {
    constexpr double reads_per_write = 3;
    constexpr double bytes_per_read = 4096;
    return static_cast<double>(reads) + static_cast<double>(tried_writes) * reads_per_write +
           static_cast<double>(bytes) / bytes_per_read;
  }
  void operator+=(const CallLoad& more) {
    reads += more.reads;
    tried_writes += more.tried_writes;
    bytes += more.bytes;
  }
  bool operator==(const CallLoad&) const = default;
};

// The request load on one key. A request for a range is attributed to the range's start key.
struct KeyLoad {
  std::string key;
  CallLoad per_minute;
  bool operator==(const KeyLoad&) const = default;
};

struct PrefixTally {
  KeyUsage alive;
  std::uint64_t stored_bytes = 0;  // The size of all records, including history, as the store's size quota counts it.
  // The change in the number and size of the existing keys during the recent time window that the report covers.
  KeyUsage growth;
  std::uint64_t writes = 0;  // The number of puts and deletions during the recent time window that the report covers.
  CallLoad per_minute;

  void operator+=(const PrefixTally& more) {
    alive += more.alive;
    stored_bytes += more.stored_bytes;
    growth += more.growth;
    writes += more.writes;
    per_minute += more.per_minute;
  }
};

struct PrefixRow {
  std::string prefix;
  PrefixTally tally;
  // The value by which this key prefix is ranked against others. Depending on the list, it measures size, growth or
  // request load.
  double score = 0;
};

// The prefixes ranked by size, growth and load. Each list is sorted by descending score.
struct PrefixRankings {
  PrefixTally total;
  std::vector<PrefixRow> largest;
  std::vector<PrefixRow> growing;
  std::vector<PrefixRow> busiest;
};

}  // namespace whitewater::kv
