// What the keys of a prefix take and do, as quotas and `whitewater top` count it. Plain data; any thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "kv/types.hpp"

namespace whitewater::kv {

// Of the keys that are alive, or a change of that.
struct KeyUsage {
  std::int64_t keys = 0;
  std::int64_t bytes = 0;  // of the keys and their values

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
  std::uint64_t refusals = 0;  // since this member has opened its store

  // Of the limit that is nearer; 1: it is reached.
  [[nodiscard]] double ratio() const {
    const auto of = [](std::int64_t count, std::uint64_t limit) {
      if (limit == Quota::no_limit) return 0.0;
      return static_cast<double>(count) / static_cast<double>(std::max<std::uint64_t>(limit, 1));
    };
    return std::max(of(used.keys, quota.keys_max), of(used.bytes, quota.bytes_max));
  }
  [[nodiscard]] bool is_near() const { return ratio() >= warning_ratio; }
  // Not even one more key of the average size fits.
  [[nodiscard]] bool is_reached() const {
    const std::int64_t average_bytes = used.keys == 0 ? 1 : used.bytes / used.keys;
    return static_cast<std::uint64_t>(used.keys) >= quota.keys_max ||
           static_cast<std::uint64_t>(used.bytes + average_bytes) > quota.bytes_max;
  }
};

// What clients ask of some keys.
struct CallLoad {
  std::uint64_t reads = 0;
  std::uint64_t tried_writes = 0;  // also those that fail or are refused
  std::uint64_t bytes = 0;         // of the pairs that are read, or are to be written

  // Roughly the CPU time, in reads of a small key.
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

// A range counts for the key at which it begins.
struct KeyLoad {
  std::string key;
  CallLoad per_minute;
  bool operator==(const KeyLoad&) const = default;
};

struct PrefixTally {
  KeyUsage alive;
  std::uint64_t stored_bytes = 0;  // of all records, as the store's own quota counts them
  KeyUsage growth;                 // since an earlier revision
  std::uint64_t writes = 0;        // since that revision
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
  double score = 0;  // by which its list is ordered
};

// In each list the first row has most.
struct PrefixRankings {
  PrefixTally total;
  std::vector<PrefixRow> largest;
  std::vector<PrefixRow> growing;
  std::vector<PrefixRow> busiest;
};

}  // namespace whitewater::kv
