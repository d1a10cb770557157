// RecordCache caches the bytes of recently read records. A record never changes, so no cache entry becomes stale.
// CachedRecords owns the cache, and any thread may call it.
//
// Records are appended to large memory segments, and the oldest segment is evicted first. No record needs its own
// allocation, and records that are read together lie next to each other in memory.
//
// When a key is overwritten, a watcher may need its previous value. A record that is cached for this purpose is marked
// `is_awaited`. Eviction moves marked records to the newest segment, unless they fill more than half of the evicted
// one.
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
  // Caches a record, unless the record is so large that it would evict many others. If `is_awaited` is set, eviction
  // tries to spare the record until its first read.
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
