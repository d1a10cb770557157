#include "kv/rocksdb/cached_records.hpp"

#include <algorithm>
#include <boost/container/static_vector.hpp>
#include <mutex>
#include <vector>

namespace whitewater::kv {
namespace {

// The maximum number of records to look up in the cache in one call. Each call holds the cache's lock.
constexpr std::size_t lookups_max = 64;
// An average read time of at least this much means that reads go to the disk. A record of 10 kB is read from the page
// cache in about 20 µs, and from a disk in 100 µs or more.
constexpr std::chrono::nanoseconds disk_read_time_min = std::chrono::microseconds(80);
// The upper bound on what one read contributes to the average read time. A slower read may have waited for a CPU core
// and not for the disk.
constexpr std::chrono::nanoseconds counted_read_time_max = std::chrono::milliseconds(1);
constexpr int averaged_reads = 32;

}  // namespace

bool CachedRecords::read(std::span<const RecordId> ids, Caching caching, const Visit& visit) const {
  if (caching == Caching::bypass) return read_backend(ids, visit);
  std::vector<RecordId> missing;
  std::vector<std::size_t> positions;
  for (std::size_t begin = 0; begin < ids.size(); begin += lookups_max) {
    boost::container::static_vector<base::SharedBytes, lookups_max> found(std::min(lookups_max, ids.size() - begin));
    cache_.find(ids.subspan(begin, found.size()), {found.data(), found.size()});
    for (std::size_t i = 0; i < found.size(); ++i) {
      if (found[i].empty()) {
        missing.push_back(ids[begin + i]);
        positions.push_back(begin + i);
      } else {
        visit(begin + i, found[i].view());
      }
    }
  }
  return missing.empty() || read_backend(missing, [&](std::size_t i, std::string_view bytes) {
           // Visit the record before caching it, because `visit` throws if the record is damaged.
           visit(positions[i], bytes);
           if (caching == Caching::fill) cache_.add(missing[i], bytes);
         });
}

bool CachedRecords::read_backend(std::span<const RecordId> ids, const Visit& visit) const {
  const std::shared_lock lock(closing_);
  if (backend_ == nullptr) return false;
  const auto began = std::chrono::steady_clock::now();
  backend_->read(ids, visit);
  if (!ids.empty()) note_read_time((std::chrono::steady_clock::now() - began) / static_cast<std::int64_t>(ids.size()));
  return true;
}

void CachedRecords::note_read_time(std::chrono::nanoseconds per_record) const {
  const std::chrono::nanoseconds average = read_time_.load(std::memory_order_relaxed);
  read_time_.store(average + (std::min(per_record, counted_read_time_max) - average) / averaged_reads,
                   std::memory_order_relaxed);
}

// Limits the cache to half of the store's size, but not to less than 128 MiB. The cache also keeps records that nobody
// will read again, until newer ones evict them. Without this limit, a busy member with a small store would fill the
// whole cache allowance of a large machine with such records.
void CachedRecords::fit_cache_to(std::uint64_t store_bytes) const {
  constexpr std::uint64_t small_cache_bytes = 128UL << 20;
  cache_.set_bytes_max(std::min<std::uint64_t>(cache_bytes_max_, std::max(small_cache_bytes, store_bytes / 2)));
}

bool CachedRecords::is_disk_bound() const { return read_time_.load(std::memory_order_relaxed) >= disk_read_time_min; }

void CachedRecords::note_damage(const std::string& sentence) const {
  const std::shared_lock lock(closing_);
  if (backend_ != nullptr) backend_->note_damage(sentence);
}

void CachedRecords::close() {
  const std::unique_lock lock(closing_);
  backend_ = nullptr;
}

}  // namespace whitewater::kv
