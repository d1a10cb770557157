// RecentKeys is a hash table that caches the index entries of recently looked-up keys. A look-up here costs two CPU
// cache misses, while a descent of the index tree costs about a dozen. A full bucket evicts its oldest entry, and the
// table is emptied when it grows. KeyIndex owns it and uses it on one thread. Its contents never affect any output.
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

  // Returns the cached entry of `key`. Null means only that the key is not cached, so the caller must search the tree.
  [[nodiscard]] IndexEntry* find(std::string_view key) const;
  // Prefetches the entries of at most `prefetched_max` keys into the CPU cache. Returns the entries whose hashes match,
  // which probably belong to these keys.
  [[nodiscard]] Entries prefetch(std::span<const std::string_view> keys) const;
  // Caches an entry that is not cached yet. `entry_count` is the number of entries in the whole index, and determines
  // the size of the table.
  void add(IndexEntry* entry, std::size_t entry_count);
  // Removes `entry` from the cache. Call it before the entry is freed.
  void forget(const IndexEntry& entry);
  // Returns the number of cached entries. It scans every bucket.
  [[nodiscard]] std::size_t count() const;

 private:
  static constexpr std::size_t ways = 7;
  struct alignas(64) Bucket {
    std::array<IndexEntry*, ways> entries{};
    // One byte of each key's hash, so that a look-up can skip the entries of other keys without reading them.
    std::array<std::uint8_t, ways> tags{};
    std::uint8_t oldest = 0;
  };
  struct Place {
    std::size_t bucket;
    std::uint8_t tag;
  };
  [[nodiscard]] Place place_of(std::string_view key) const;

  // The hash table, whose size is a power of two. It is not allocated until an existing key is first looked up.
  std::vector<Bucket> buckets_;
};

}  // namespace whitewater::kv
