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

// How often a key is read. For a range it is the key at which that begins.
struct KeyReads {
  std::string key;
  std::uint64_t per_minute = 0;
  bool operator==(const KeyReads&) const = default;
};

struct PrefixTally {
  KeyUsage alive;
  std::uint64_t stored_bytes = 0;  // of all records, as the store's own quota counts them
  KeyUsage growth;                 // since an earlier revision
  std::uint64_t writes = 0;        // since that revision
  std::uint64_t reads_per_minute = 0;

  void operator+=(const PrefixTally& more) {
    alive += more.alive;
    stored_bytes += more.stored_bytes;
    growth += more.growth;
    writes += more.writes;
    reads_per_minute += more.reads_per_minute;
  }
};

struct PrefixRow {
  std::string prefix;
  PrefixTally tally;
};

// In each list the first row has most.
struct PrefixRankings {
  PrefixTally total;
  std::vector<PrefixRow> largest;
  std::vector<PrefixRow> growing;
  std::vector<PrefixRow> busiest;
};

}  // namespace whitewater::kv
