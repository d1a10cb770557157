#include "kv/recent_keys.hpp"

#include <algorithm>
#include <bit>
#include <boost/container_hash/hash.hpp>

namespace whitewater::kv {

RecentKeys::Place RecentKeys::place_of(std::string_view key) const {
  const std::size_t hash = boost::hash_range(key.begin(), key.end());
  return {(hash >> 8U) & (buckets_.size() - 1), static_cast<std::uint8_t>(hash)};
}

IndexEntry* RecentKeys::find(std::string_view key) const {
  if (buckets_.empty()) return nullptr;
  const Place place = place_of(key);
  const Bucket& bucket = buckets_[place.bucket];
  for (std::size_t way = 0; way < ways; ++way) {
    IndexEntry* entry = bucket.entries[way];
    if (bucket.tags[way] == place.tag && entry != nullptr && entry->key() == key) return entry;
  }
  return nullptr;
}

// Prefetches in two passes, so that the CPU cache misses of all keys overlap. The first pass prefetches each key's hash
// bucket. The second reads the buckets and prefetches the index entries that they point to.
RecentKeys::Entries RecentKeys::prefetch(std::span<const std::string_view> keys) const {
  if (buckets_.empty()) return {};
  boost::container::static_vector<Place, prefetched_max> places;
  for (const std::string_view key : keys) __builtin_prefetch(&buckets_[places.emplace_back(place_of(key)).bucket]);
  Entries entries;
  for (const Place& place : places) {
    const Bucket& bucket = buckets_[place.bucket];
    const auto way = static_cast<std::size_t>(std::ranges::find(bucket.tags, place.tag) - bucket.tags.begin());
    if (way < ways && bucket.entries[way] != nullptr) entries.emplace_back(bucket.entries[way])->prefetch();
  }
  return entries;
}

void RecentKeys::add(IndexEntry* entry, std::size_t entry_count) {
  // Size the table to be half full, so that few buckets overflow.
  const std::size_t wanted = std::min(std::bit_ceil(entry_count * 2 / ways), bytes_max / sizeof(Bucket));
  if (wanted > buckets_.size()) buckets_ = std::vector<Bucket>(wanted);
  const Place place = place_of(entry->key());
  Bucket& bucket = buckets_[place.bucket];
  bucket.entries[bucket.oldest] = entry;
  bucket.tags[bucket.oldest] = place.tag;
  bucket.oldest = static_cast<std::uint8_t>((bucket.oldest + 1U) % ways);
}

void RecentKeys::forget(const IndexEntry& entry) {
  if (buckets_.empty()) return;
  for (IndexEntry*& known : buckets_[place_of(entry.key()).bucket].entries) {
    if (known == &entry) known = nullptr;
  }
}

std::size_t RecentKeys::count() const {
  std::size_t empty_count = 0;
  for (const Bucket& bucket : buckets_)
    empty_count += static_cast<std::size_t>(std::ranges::count(bucket.entries, nullptr));
  return buckets_.size() * ways - empty_count;
}

}  // namespace whitewater::kv
