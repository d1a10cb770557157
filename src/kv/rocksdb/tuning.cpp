#include "kv/rocksdb/tuning.hpp"

#include <rocksdb/cache.h>
#include <rocksdb/convenience.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/table.h>
#include <rocksdb/table_properties.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <utility>

#include "kv/rocksdb/backend.hpp"
#include "kv/rocksdb/even_rate_limiter.hpp"
#include "kv/rocksdb/log.hpp"
#include "kv/rocksdb/quota_env.hpp"

namespace whitewater::kv {
namespace {

// With less room than this the space of erased records is freed at once, not when RocksDB gets to it. The log stops
// growing at 128 MiB, and a member refuses its clients' writes at 64 MiB (log/volume.hpp).
constexpr std::uint64_t room_short_bytes = 256UL << 20;
constexpr double filter_bits_per_record = 8;

// An erase frees no space until compactions have brought it down to the record that it erases. While room is short,
// every table with erases is compacted further, and so are the tables that result.
class EraseCollector final : public rocksdb::TablePropertiesCollector {
 public:
  explicit EraseCollector(const std::string& directory) : directory_(directory) {}
  rocksdb::Status AddUserKey(const rocksdb::Slice&, const rocksdb::Slice&, rocksdb::EntryType type,
                             rocksdb::SequenceNumber, std::uint64_t) override {
    has_erases_ = has_erases_ || type == rocksdb::kEntrySingleDelete;
    return rocksdb::Status::OK();
  }
  rocksdb::Status Finish(rocksdb::UserCollectedProperties*) override { return rocksdb::Status::OK(); }
  [[nodiscard]] rocksdb::UserCollectedProperties GetReadableProperties() const override { return {}; }
  [[nodiscard]] const char* Name() const override { return "WhitewaterErases"; }
  [[nodiscard]] bool NeedCompact() const override { return has_erases_ && is_room_short(directory_); }

 private:
  std::string directory_;
  bool has_erases_ = false;
};

class EraseCollectorFactory final : public rocksdb::TablePropertiesCollectorFactory {
 public:
  explicit EraseCollectorFactory(std::string directory) : directory_(std::move(directory)) {}
  rocksdb::TablePropertiesCollector* CreateTablePropertiesCollector(Context) override {
    return new EraseCollector(directory_);
  }
  [[nodiscard]] const char* Name() const override { return "WhitewaterErases"; }

 private:
  std::string directory_;
};

rocksdb::Options common_options(const RocksdbOptions& options) {
  rocksdb::Options out;
  out.env = quota_env();
  out.max_manifest_file_size = 4UL << 20;
  // On a full volume, a file that takes space ahead would use up what a start has set aside (log/volume.hpp).
  out.allow_fallocate = false;
  out.stats_dump_period_sec = 0;  // no timer thread of its own
  out.stats_persist_period_sec = 0;
  out.skip_stats_update_on_db_open = true;
  out.avoid_flush_during_shutdown = true;  // the backend flushes before it closes, unless its files are to stand still
  out.max_open_files = options.open_files_max;
  out.table_cache_numshardbits = 2;

  out.max_background_jobs = 2;  // one flush, one compaction
  out.max_subcompactions = 1;
  out.rate_limiter = std::make_shared<EvenRateLimiter>(options.background_bytes_per_second);
  // Each step goes to the disk at once. Otherwise the write-back would come in one burst, at the final fsync.
  out.bytes_per_sync = out.writable_file_max_buffer_size = EvenRateLimiter::step_bytes;

  out.write_buffer_size = options.write_buffer_bytes;
  out.max_write_buffer_number = options.write_buffers_max;
  out.allow_concurrent_memtable_write =
      false;  // one writer; also lets ascending inserts start where the last one ended
  out.enable_write_thread_adaptive_yield = false;
  // Files are mostly disjoint, so that many in level 0 cost reads little; the write path is not to be slowed for them.
  out.level0_slowdown_writes_trigger = 40;
  out.level0_stop_writes_trigger = 60;
  // A compaction writes its result before it deletes what went into it, and the disk may have no more room than the
  // reserve of 64 MiB (log/volume.hpp). Four tables of level 0 with all of level 1, or one table with what it overlaps
  // in the next level, stay below that.
  out.target_file_size_base = 8UL << 20;
  out.max_bytes_for_level_base = 16UL << 20;
  out.level_compaction_dynamic_level_bytes = false;  // RocksDB 8.4 and later would size the levels by themselves
  out.max_compaction_bytes = 32UL << 20;
  out.table_properties_collector_factories.push_back(std::make_shared<EraseCollectorFactory>(options.directory));
  out.periodic_compaction_seconds = 0;  // with a compaction filter RocksDB would rewrite every table once a month
  // The same in all levels, or a table would be rewritten on its way down.
  const auto supported = rocksdb::GetSupportedCompressions();
  const bool has_lz4 = std::ranges::find(supported, rocksdb::kLZ4Compression) != supported.end();
  out.compression = has_lz4 ? rocksdb::kLZ4Compression : rocksdb::kNoCompression;

  rocksdb::BlockBasedTableOptions table;
  table.block_cache = rocksdb::NewLRUCache(options.block_cache_bytes, 2);
  table.block_size = 8UL << 10;
  // A table with erases overlaps older ones, and a read would search each. The lowest tables need no filter, because every
  // record asked for exists.
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(filter_bits_per_record));
  out.optimize_filters_for_hits = true;
  table.format_version = 5;
  out.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  return out;
}

}  // namespace

bool is_room_short(const std::string& directory) {
  std::error_code error;
  const auto space = std::filesystem::space(directory, error);
  return !error && space.available < room_short_bytes;
}

rocksdb::Options make_options(const RocksdbOptions& options) {
  rocksdb::Options out = common_options(options);
  out.create_if_missing = true;
  out.info_log = std::make_shared<RocksdbLog>(options.directory);
  return out;
}

rocksdb::Options make_salvage_options(const RocksdbOptions& options) {
  rocksdb::Options out = common_options(options);
  out.paranoid_checks = false;
  return out;
}

}  // namespace whitewater::kv
