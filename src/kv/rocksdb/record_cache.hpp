// RecordCache caches the bytes of recently read records. A record never changes, so no cache entry becomes stale.
// Records are appended to large segments, and the oldest segment is evicted first. A range that is read again is
// therefore copied from contiguous memory, and no record needs an allocation of its own. CachedRecords owns the cache,
// and any thread may call it.
//
// A record can be marked as awaited, which means that it will be read once, when its key is next written. When the
// oldest segment is evicted and at most half of its bytes are still awaited, its awaited records move to the newest
// segment. This keeps the current values of frequently written keys cached, in whatever order the writes arrive.
#pragma once

#include <atomic>
#include <boost/unordered/unordered_flat_map.hpp>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <span>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "kv/record.hpp"

namespace whitewater::kv {

class RecordCache {
 public:
  // If `bytes_max` is zero, the cache stores nothing.
  explicit RecordCache(std::size_t bytes_max);

  // Sets `found[i]` to the bytes of the record `ids[i]`, or to empty bytes if it is not cached. The bytes stay valid
  // even after the cache evicts them.
  void find(std::span<const RecordId> ids, std::span<base::SharedBytes> found) const;
  // Returns whether all these records are cached. Unlike find(), it does not clear their `is_awaited` flag, which
  // protects a record from eviction until its first read.
  [[nodiscard]] bool contains(std::span<const RecordId> ids) const;
  // Prefetches the first bytes of each of these records into the CPU cache, if the record is in this cache.
  void prefetch(std::span<const RecordId> ids) const;
  // Caches a record, unless it is so large that it would evict many others. Caching a large record would gain little
  // anyway, because the cache saves only the look-up in RocksDB, which is a small part of the cost of reading it.
  void add(RecordId id, std::string_view bytes, bool is_awaited = false);

  // Sets the size limit. A lower limit takes effect with the next add().
  void set_bytes_max(std::size_t bytes) { bytes_max_ = bytes; }
  [[nodiscard]] std::size_t bytes_max() const { return bytes_max_; }
  // Returns the memory that the cache uses, including its hash table.
  [[nodiscard]] std::size_t held_bytes() const;

 private:
  struct Segment {
    std::shared_ptr<char[]> bytes;
    std::size_t used_bytes = 0;
    mutable std::size_t awaited_bytes = 0;
    std::vector<RecordId> ids{};
  };
  struct Place {
    // The segment's sequence number, which may wrap around. Subtracting `first_segment_` gives its index in
    // `segments_`.
    std::uint32_t segment;
    std::uint32_t offset_bytes;
    std::uint32_t size_bytes;
    // True if the record was cached in advance for a watcher that will read it as its key's previous value. Eviction
    // tries to spare such a record. find() clears the flag.
    mutable bool is_awaited;
  };
  struct Hash {
    std::size_t operator()(RecordId id) const { return static_cast<std::size_t>(id.main) * 1'000'003 + id.sub; }
  };
  using Places = boost::unordered_flat_map<RecordId, Place, Hash>;

  [[nodiscard]] std::size_t size_bytes() const;
  void append(RecordId id, std::string_view bytes, bool is_awaited);
  void drop_oldest();

  std::atomic<std::size_t> bytes_max_;
  const std::size_t segment_bytes_;
  mutable std::mutex mutex_;
  std::deque<Segment> segments_;
  std::uint32_t first_segment_ = 0;
  Places places_;  // The location of each cached record. The map's iteration order never affects any output.
};

}  // namespace whitewater::kv
