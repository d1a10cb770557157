// RecentKeys: finds the entries of keys that were looked up lately, by their hashes. A descent of the tree waits for the
// memory a dozen times, and this twice. It is a cache: a full bucket drops its oldest entry, and a table that grows begins
// empty. Owned by KeyIndex; single-threaded. What it holds reaches no output.
#pragma once

#include <array>
#include <boost/container/static_vector.hpp>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "kv/index_entry.hpp"
#include "kv/work_budget.hpp"

namespace whitewater::kv {

class RecentKeys {
 public:
  static constexpr std::size_t bytes_max = 2UL << 20;
  using Entries = boost::container::static_vector<const IndexEntry*, prefetched_max>;

  // Null: only the tree can tell.
  [[nodiscard]] IndexEntry* find(std::string_view key) const;
  // Of at most `prefetched_max` keys. Returns the entries that are probably theirs.
  [[nodiscard]] Entries prefetch(std::span<const std::string_view> keys) const;
  // An entry that find() does not know, of an index with so many.
  void add(IndexEntry* entry, std::size_t entry_count);
  // Before the entry is freed.
  void forget(const IndexEntry& entry);
  // Looks at every bucket.
  [[nodiscard]] std::size_t count() const;

 private:
  static constexpr std::size_t ways = 7;
  struct alignas(64) Bucket {
    std::array<IndexEntry*, ways> entries{};
    std::array<std::uint8_t, ways> tags{};  // of the hashes, so that other keys' entries are not read
    std::uint8_t oldest = 0;
  };
  struct Place {
    std::size_t bucket;
    std::uint8_t tag;
  };
  [[nodiscard]] Place place_of(std::string_view key) const;

  std::vector<Bucket> buckets_;  // a power of two; none while keys are only created
};

}  // namespace whitewater::kv
