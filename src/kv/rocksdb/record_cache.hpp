// RecordCache: the bytes of records that were read lately. A record never changes, so nothing here gets out of date. The
// records lie one behind the other in large segments, and the oldest segment goes first: a list that is read again is
// copied from consecutive memory, and the allocator has nothing to do for a record. Owned by CachedRecords; any thread.
//
// A record may be awaited: it will be read once, when its key is written next. If most of the oldest segment has been read,
// its awaited records move to the newest one. So the current values of busy keys stay, in whatever order the writes come.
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
  // Zero: it keeps nothing.
  explicit RecordCache(std::size_t bytes_max);

  // Sets `found[i]` to the record `ids[i]`, or to nothing. The bytes stay valid when the cache drops them.
  void find(std::span<const RecordId> ids, std::span<base::SharedBytes> found) const;
  // Whether it holds all of them. Unlike find(), this does not count as the read that an awaited record waits for.
  [[nodiscard]] bool contains(std::span<const RecordId> ids) const;
  // The beginning of each record that it holds, into the processor's cache.
  void prefetch(std::span<const RecordId> ids) const;
  // Leaves out a record that would push out many others. Its own size makes the cost of finding it small.
  void add(RecordId id, std::string_view bytes, bool is_awaited = false);

  // A lower limit takes effect with the next add().
  void set_bytes_max(std::size_t bytes) { bytes_max_ = bytes; }
  [[nodiscard]] std::size_t bytes_max() const { return bytes_max_; }
  // With what it takes to find them.
  [[nodiscard]] std::size_t held_bytes() const;

 private:
  struct Segment {
    std::shared_ptr<char[]> bytes;
    std::size_t used_bytes = 0;
    mutable std::size_t awaited_bytes = 0;
    std::vector<RecordId> ids{};
  };
  struct Place {
    std::uint32_t segment;  // counts on from first_segment_, and may wrap around
    std::uint32_t offset_bytes;
    std::uint32_t size_bytes;
    mutable bool is_awaited;  // until it is found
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
  Places places_;  // its order reaches no output
};

}  // namespace whitewater::kv
