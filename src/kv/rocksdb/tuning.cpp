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

// Below this much free disk space, RocksDB is told to compact SST files with deletions at once, to reclaim their space.
// For comparison, the Raft log stops growing at 128 MiB of free space, and a member refuses client writes at 64 MiB
// (log/volume.hpp).
constexpr std::uint64_t room_short_bytes = 256UL << 20;
constexpr double filter_bits_per_record = 8;

// While disk space is low, this collector marks every SST file that contains deletions for compaction, including the
// files that those compactions produce. A deletion frees no space until compactions have moved it down to the level of
// the record that it deletes.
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
  // Do not preallocate files. On a full volume, preallocation would use up the space that was set aside at startup
  // (log/volume.hpp).
  out.allow_fallocate = false;
  out.stats_dump_period_sec = 0;  // Disable the periodic statistics, which would run on RocksDB's timer thread.
  out.stats_persist_period_sec = 0;
  out.skip_stats_update_on_db_open = true;
  // The backend flushes explicitly before it closes, except when the files must stay unchanged.
  out.avoid_flush_during_shutdown = true;
  out.max_open_files = options.open_files_max;
  out.table_cache_numshardbits = 2;

  out.max_background_jobs = 2;  // One job is for flushes and the other is for compactions.
  out.max_subcompactions = 1;
  out.rate_limiter = std::make_shared<EvenRateLimiter>(options.background_bytes_per_second);
  // Send each rate-limited chunk to the disk immediately. Otherwise the write-back would come in one burst, at the
  // final fsync.
  out.bytes_per_sync = out.writable_file_max_buffer_size = EvenRateLimiter::step_bytes;

  out.write_buffer_size = options.write_buffer_bytes;
  out.max_write_buffer_number = options.write_buffers_max;
  // The store has only one writer. Without concurrent memtable writes, each ascending insert can also start where the
  // last one ended.
  out.allow_concurrent_memtable_write = false;
  out.enable_write_thread_adaptive_yield = false;
  // Allow many files in level 0 before writes are slowed down. The files rarely overlap, so having many of them costs
  // reads little.
  out.level0_slowdown_writes_trigger = 40;
  out.level0_stop_writes_trigger = 60;
  // Keep compactions small. A compaction writes its output before it deletes its input, and the disk may have only the
  // reserve of 64 MiB free (log/volume.hpp). With these sizes, a compaction stays below that, whether it merges four
  // files of level 0 with all of level 1, or one file with the files that it overlaps in the next level.
  out.target_file_size_base = 8UL << 20;
  out.max_bytes_for_level_base = 16UL << 20;
  // Keep the level sizes fixed. By default, RocksDB 8.4 and later would choose them dynamically.
  out.level_compaction_dynamic_level_bytes = false;
  out.max_compaction_bytes = 32UL << 20;
  out.table_properties_collector_factories.push_back(std::make_shared<EraseCollectorFactory>(options.directory));
  // Disable periodic compactions. With a compaction filter installed, RocksDB would rewrite every file once a month.
  out.periodic_compaction_seconds = 0;
  // Use the same compression in all levels. Otherwise a file would be rewritten when it moves down a level.
  const auto supported = rocksdb::GetSupportedCompressions();
  const bool has_lz4 = std::ranges::find(supported, rocksdb::kLZ4Compression) != supported.end();
  out.compression = has_lz4 ? rocksdb::kLZ4Compression : rocksdb::kNoCompression;

  rocksdb::BlockBasedTableOptions table;
  table.block_cache = rocksdb::NewLRUCache(options.block_cache_bytes, 2);
  table.block_size = 8UL << 10;
  // Use Bloom filters, because an SST file with deletions overlaps older files and a read would have to search each of
  // them. The lowest level needs no filters. The store looks up only records that its in-memory index lists, so a
  // lookup that reaches that level always finds its record.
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
