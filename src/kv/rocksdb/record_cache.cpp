#include "kv/rocksdb/record_cache.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace whitewater::kv {
namespace {

constexpr std::size_t segments_min = 16;
constexpr std::size_t segment_bytes_max = 1UL << 20;
constexpr std::size_t records_per_segment_min = 4;
// The number of cached records is limited to the cache's capacity in bytes divided by this value. The cache's hash
// table never shrinks. Without this limit, many tiny records could grow the table until it permanently took the memory
// that is meant for record data.
constexpr std::size_t bytes_per_record_min = 256;
// The limit on the number of cached records. Rehashing a larger table would block readers for too long.
constexpr std::size_t records_max = 1UL << 20;

}  // namespace

RecordCache::RecordCache(std::size_t bytes_max)
    : bytes_max_(bytes_max), segment_bytes_(std::min(bytes_max / segments_min, segment_bytes_max)) {}

void RecordCache::find(std::span<const RecordId> ids, std::span<base::SharedBytes> found) const {
  WW_ASSERT(ids.size() == found.size());
  const std::scoped_lock lock(mutex_);
  for (std::size_t i = 0; i < ids.size(); ++i) {
    const auto known = places_.find(ids[i]);
    if (known == places_.end()) {
      found[i] = {};
      continue;
    }
    const Place& place = known->second;
    const Segment& segment = segments_[place.segment - first_segment_];
    if (std::exchange(place.is_awaited, false)) segment.awaited_bytes -= place.size_bytes;
    found[i] = {segment.bytes, {segment.bytes.get() + place.offset_bytes, place.size_bytes}};
    __builtin_prefetch(found[i].data());
  }
}

bool RecordCache::contains(std::span<const RecordId> ids) const {
  const std::scoped_lock lock(mutex_);
  return std::ranges::all_of(ids, [this](RecordId id) { return places_.contains(id); });
}

void RecordCache::prefetch(std::span<const RecordId> ids) const {
  constexpr std::uint32_t line_bytes = 64;
  // Prefetch only this many bytes of each record. The CPU's own prefetcher takes over once the record is being read
  // sequentially.
  constexpr std::uint32_t bytes_max = 384;
  const std::scoped_lock lock(mutex_);
  for (const RecordId id : ids) {
    const auto known = places_.find(id);
    if (known == places_.end()) continue;
    const Place& place = known->second;
    const char* bytes = segments_[place.segment - first_segment_].bytes.get() + place.offset_bytes;
    for (std::uint32_t at = 0; at < std::min(place.size_bytes, bytes_max); at += line_bytes)
      __builtin_prefetch(bytes + at);
  }
}

void RecordCache::add(RecordId id, std::string_view bytes, bool is_awaited) {
  WW_ASSERT(!bytes.empty());
  if (bytes.size() > segment_bytes_ / records_per_segment_min) return;
  const std::scoped_lock lock(mutex_);
  if (places_.contains(id)) return;
  append(id, bytes, is_awaited);
  const std::size_t bytes_max = bytes_max_;
  const std::size_t count_max = std::min(bytes_max / bytes_per_record_min, records_max);
  while (!segments_.empty() && (size_bytes() > bytes_max || places_.size() > count_max)) drop_oldest();
}

void RecordCache::append(RecordId id, std::string_view bytes, bool is_awaited) {
  if (segments_.empty() || segments_.back().used_bytes + bytes.size() > segment_bytes_) {
    segments_.push_back({std::shared_ptr<char[]>(new char[segment_bytes_])});
  }
  Segment& segment = segments_.back();
  // Other threads may read this segment during the copy, but only the bytes before `used_bytes`.
  std::ranges::copy(bytes, segment.bytes.get() + segment.used_bytes);
  places_.emplace(
      id, Place{first_segment_ + static_cast<std::uint32_t>(segments_.size() - 1),
                static_cast<std::uint32_t>(segment.used_bytes), static_cast<std::uint32_t>(bytes.size()), is_awaited});
  segment.used_bytes += bytes.size();
  if (is_awaited) segment.awaited_bytes += bytes.size();
  segment.ids.push_back(id);
}

void RecordCache::drop_oldest() {
  const Segment oldest = std::move(segments_.front());
  segments_.pop_front();
  ++first_segment_;
  const bool keeps_awaited = oldest.awaited_bytes <= oldest.used_bytes / 2;
  for (const RecordId id : oldest.ids) {
    const auto known = places_.find(id);
    const Place place = known->second;
    places_.erase(known);
    if (keeps_awaited && place.is_awaited)
      append(id, {oldest.bytes.get() + place.offset_bytes, place.size_bytes}, true);
  }
}

std::size_t RecordCache::size_bytes() const {
  // Each segment lists its record ids in a vector. The factor 2 accounts for the unused capacity of those vectors.
  const std::size_t lists_bytes = places_.size() * 2 * sizeof(RecordId);
  return segments_.size() * segment_bytes_ + places_.bucket_count() * (sizeof(Places::value_type) + 1) + lists_bytes;
}

std::size_t RecordCache::held_bytes() const {
  const std::scoped_lock lock(mutex_);
  return size_bytes();
}

}  // namespace whitewater::kv
