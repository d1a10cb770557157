// CachedRecords reads the records of a backend through a RecordCache, on any thread. A look-up in RocksDB takes thirty
// times as long as one in the cache, even if the block is in memory. The backend and the reads in progress share
// ownership of the CachedRecords object.
#pragma once

#include <atomic>
#include <chrono>
#include <shared_mutex>

#include "kv/backend.hpp"
#include "kv/rocksdb/record_cache.hpp"

namespace whitewater::kv {

class CachedRecords final : public RecordSource {
 public:
  // `backend` must stay alive until close() is called, and its read() must be safe to call from any thread.
  CachedRecords(const Backend& backend, std::size_t cache_bytes_max)
      : backend_(&backend), cache_bytes_max_(cache_bytes_max), cache_(cache_bytes_max) {}

  [[nodiscard]] bool read(std::span<const RecordId> ids, Caching caching, const Visit& visit) const override;
  void note_damage(const std::string& sentence) const override;
  void keep(RecordId id, std::string_view bytes) const override { cache_.add(id, bytes, true); }
  void prefetch(std::span<const RecordId> ids) const override { cache_.prefetch(ids); }
  [[nodiscard]] bool are_cached(std::span<const RecordId> ids) const override { return cache_.contains(ids); }
  [[nodiscard]] bool is_disk_bound() const override;
  void fit_cache_to(std::uint64_t store_bytes) const override;
  [[nodiscard]] std::size_t cache_bytes_max() const override { return cache_.bytes_max(); }
  [[nodiscard]] std::size_t cached_bytes() const override { return cache_.held_bytes(); }
  // Waits for the backend reads in progress and then detaches from the backend.
  void close();

 private:
  [[nodiscard]] bool read_backend(std::span<const RecordId> ids, const Visit& visit) const;
  void note_read_time(std::chrono::nanoseconds per_record) const;

  mutable std::shared_mutex closing_;
  const Backend* backend_;  // Null after close().
  std::size_t cache_bytes_max_;
  mutable RecordCache cache_;
  // A moving average of the time that the backend takes to read one record. Two threads may overwrite each other's
  // update, which is harmless.
  mutable std::atomic<std::chrono::nanoseconds> read_time_{};
};

}  // namespace whitewater::kv
