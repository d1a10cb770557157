// How records and erases are laid out in RocksDB's tables, so that a busy store does not rewrite them.
#include <rocksdb/db.h>

#include <algorithm>
#include <fstream>
#include <thread>

#include "kv/rocksdb/backend.hpp"
#include "kv/rocksdb/folder.hpp"
#include "kv/rocksdb/old_meta_filter.hpp"
#include "kv/rocksdb/open.hpp"
#include "store_harness.hpp"
#include "temporary_folder.hpp"

namespace whitewater::kv::test {
namespace {

namespace fs = std::filesystem;

struct Tables {
  Tables() {
    options.directory = folder / "store";
    options.write_buffer_bytes = 256UL << 10;
    options.separate_table_bytes_min = 64UL << 10;
    // On a slow disk all buffers would fill. RocksDB then refuses writes, and persist_upto() leaves them in memory.
    options.write_buffers_max = 200;
    open();
  }
  void open() { h = std::make_unique<StoreHarness>(std::make_unique<RocksdbBackend>(options)); }

  // Until the store has flushed so many write buffers by itself. One at a time, because RocksDB merges those that wait.
  void fill(int count, std::size_t erases_per_put = 0) {
    for (int i = 0; i < count; ++i) {
      const Index before = h->store().durable_applied_index();
      for (int put = 0; put < 500 && h->store().durable_applied_index() == before; ++put) {
        h->put("key" + std::to_string(put % 10), std::string(2000, 'v'));
        h->store().persist_upto(h->store().applied_index());
        if (erases_per_put > 0) h->store().compact_step(erases_per_put);
        std::this_thread::sleep_for(std::chrono::microseconds(300));
      }
      for (int wait = 0; wait < 6000 && h->store().durable_applied_index() == before; ++wait) {
        std::this_thread::sleep_for(std::chrono::milliseconds(10));
      }
      REQUIRE(h->store().durable_applied_index() > before);
      REQUIRE(h->store().persisted_index() == h->store().applied_index());
    }
  }

  // Tables are moved by a thread of low priority, which a busy machine runs late.
  void wait_for_tables_in_level_1(std::ptrdiff_t count) const {
    for (int i = 0; i < 6000; ++i) {
      std::vector<rocksdb::LiveFileMetaData> tables;
      if (const auto db = open_db(rocksdb::Options(), options.directory, OpenMode::read_only).db) {
        db->GetLiveFilesMetaData(&tables);
      }
      if (std::ranges::count(tables, 1, &rocksdb::LiveFileMetaData::level) >= count) return;
      std::this_thread::sleep_for(std::chrono::milliseconds(20));
    }
    FAIL("the tables stay in level 0");
  }

  // What RocksDB itself sees in the closed store.
  struct Contents {
    std::vector<rocksdb::LiveFileMetaData> tables;  // by their numbers
    std::size_t metas = 0;
    std::size_t records = 0;
  };
  Contents close() {
    h.reset();
    const auto db = open_db(rocksdb::Options(), options.directory, OpenMode::read_only).db;
    REQUIRE(db);
    Contents contents;
    db->GetLiveFilesMetaData(&contents.tables);
    std::ranges::sort(contents.tables, {}, &rocksdb::LiveFileMetaData::file_number);
    const std::unique_ptr<rocksdb::Iterator> name(db->NewIterator({}));
    for (name->SeekToFirst(); name->Valid(); name->Next()) {
      ++(decode_name(view(name->key())).sub == record_sub_meta ? contents.metas : contents.records);
    }
    return contents;
  }

  TemporaryFolder folder;
  RocksdbOptions options;
  std::unique_ptr<StoreHarness> h;
};

// A table that a compaction has written at the bottom has no sequence numbers.
bool is_as_flushed(const rocksdb::LiveFileMetaData& table) { return table.smallest_seqno > 0; }

TEST_CASE("0019: full tables move down the levels without being rewritten") {
  Tables store;
  store.fill(10);
  store.wait_for_tables_in_level_1(3);
  const std::uint64_t hash = store.h->store().hash();
  const auto tables = store.close().tables;
  CHECK(tables.size() >= 10);
  CHECK(std::ranges::all_of(tables, is_as_flushed));
  CHECK(std::ranges::any_of(tables, [](const auto& table) { return table.level > 0; }));
  store.open();
  CHECK(store.h->store().hash() == hash);
}

TEST_CASE("0022: brief views have no table rewritten, and show the store as it was") {
  Tables store;
  for (int i = 0; i < 10; ++i) {
    const auto view = store.h->store().open_brief_view();
    store.fill(1);
    RecordId last;
    view->for_each_after({}, [&](RecordId id, std::string_view) {
      last = id;
      return true;
    });
    CHECK(last.main == (i == 0 ? 0 : view->meta().current));
  }
  store.wait_for_tables_in_level_1(3);
  CHECK(std::ranges::all_of(store.close().tables, is_as_flushed));
}

TEST_CASE("0019: the meta records that tables were left with go when the tables are rewritten") {
  Tables store;
  store.fill(5);
  REQUIRE(store.close().metas >= 5);
  store.open();
  const std::uint64_t hash = store.h->store().hash();
  store.h->store().start_defragmentation();
  for (int i = 0; i < 3000 && store.h->store().defragmentation() == BackgroundWork::running; ++i) {
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  CHECK(store.close().metas == 1);
  store.open();
  CHECK(store.h->store().hash() == hash);
}

TEST_CASE("S55: the last meta record in the tables stays, though a newer one is in memory") {
  FlushTracker tracker;
  const OldMetaFilter filter(tracker);
  const auto is_dropped = [&](RecordId id) { return filter.Filter(0, slice(encode_name(id)), {}, nullptr, nullptr); };
  StoreMeta meta;
  meta.current = 5;
  tracker.reset(100, meta);
  meta.current = 9;
  tracker.on_written(200, meta, true);
  CHECK(is_dropped({4, record_sub_meta}));
  CHECK_FALSE(is_dropped({4, 0}));
  CHECK_FALSE(is_dropped({5, record_sub_meta}));
  tracker.on_flushed(200);
  CHECK(is_dropped({5, record_sub_meta}));
}

TEST_CASE("S55: a repair refuses an inventory that lacks a table in the middle of the history") {
  Tables store;
  store.fill(3);
  const auto tables = store.close().tables;
  const StoreFolder found = look_at(store.options.directory);
  fs::remove(fs::path(store.options.directory) / manifest_name(found.inventory->manifest));
  SECTION("with all tables it is repaired") { CHECK_NOTHROW(store.open()); }
  SECTION("without one it is refused") {
    StoreInventory inventory = *found.inventory;
    REQUIRE(inventory.tables.erase(tables.at(1).file_number) == 1);
    std::ofstream(fs::path(store.options.directory) / inventory_name, std::ios::binary) << encode_inventory(inventory);
    CHECK_THROWS_WITH(store.open(), contains_text("lacks the table that follows revision"));
  }
}

TEST_CASE("S55: a scan that meets a damaged first block of a table fails, and does not leave the table out") {
  Tables store;
  store.fill(10);
  store.wait_for_tables_in_level_1(3);
  auto tables = store.close().tables;
  std::erase_if(tables, [](const auto& table) { return table.level != 1; });
  REQUIRE(tables.size() >= 3);
  store.options.block_cache_bytes = 0;
  RocksdbBackend backend(store.options);
  std::fstream(store.options.directory + tables.at(1).name, std::ios::in | std::ios::out).seekp(20) << "damage";
  const auto go_on = [](RecordId, std::string_view) { return true; };
  CHECK_THROWS_AS(backend.for_each(go_on), base::FatalError);
  CHECK_THROWS_AS(backend.for_each_after({}, go_on), base::FatalError);
  CHECK_THROWS_AS(backend.open_view()->for_each_after({}, go_on), base::FatalError);
  const auto rewrite_all = [&] {
    backend.start_defragmentation();
    for (int i = 0; i < 3000 && backend.defragmentation() == BackgroundWork::running; ++i) {
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
  };
  CHECK_THROWS_AS(rewrite_all(), base::FatalError);
}

TEST_CASE("0019: the erases of a busy store get tables of their own") {
  Tables store;
  // The compaction must still be at work when the store closes. On a slow disk, each of the three buffers below takes
  // 500 puts, and each put erases one record.
  for (int i = 0; i < 100 && store.h->store().current_revision() < 1600; ++i) store.fill(1);
  store.h->compact(store.h->store().current_revision());
  const Revision compacted = store.h->store().current_revision();
  store.h->store().persist_upto(store.h->store().applied_index());
  for (int i = 0; i < 1000 && !store.h->store().is_compaction_erasing(); ++i) store.h->store().compact_step(16);
  store.fill(3, 1);
  // RocksDB merges write buffers that wait for its thread, so only a table that is begun after all others is certain.
  store.h->store().flush();
  for (int i = 0; i < 10; ++i) {
    store.h->put("last", "v");
    store.h->store().persist_upto(store.h->store().applied_index());
    REQUIRE(store.h->store().compact_step(1));
  }
  const auto contents = store.close();
  const auto last = std::ranges::max(contents.tables, {}, &rocksdb::LiveFileMetaData::largest_seqno);
  CHECK(is_as_flushed(last));
  CHECK(decode_name(last.smallestkey).main > compacted);
  store.open();
  CHECK(static_cast<Revision>(contents.records) < store.h->store().current_revision() - 50);
}

TEST_CASE("0019: no erase is held back when a compaction has ended") {
  Tables store;
  store.fill(3);
  store.h->compact(store.h->store().current_revision());
  SECTION("in one run") {}
  SECTION("after a restart has lost the held ones") {
    store.h->store().persist_upto(store.h->store().applied_index());
    for (int i = 0; i < 20; ++i) REQUIRE(store.h->store().compact_step(16));
    store.h.reset();
    store.open();
  }
  store.h->compact_physically();
  CHECK(store.close().records == 10);
}

TEST_CASE("a store closes while its write thread is at work, and keeps that group") {
  Tables store;
  store.h.reset();
  store.options.has_write_thread = true;
  for (int round = 0; round < 10; ++round) {
    store.open();
    for (int i = 0; i < 50; ++i) store.h->put("key" + std::to_string(i), std::string(2000, 'v'));
    const Index applied = store.h->store().applied_index();
    (void)store.h->store().persist_some(applied, overlay_bytes_max, {});
    REQUIRE(store.h->store().persisted_index() < applied);
    store.h.reset();
    store.open();
    CHECK(store.h->store().applied_index() == applied);
    store.h.reset();
  }
}

}  // namespace
}  // namespace whitewater::kv::test
