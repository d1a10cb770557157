// Entries over very many keys: bounded work in each slice, bounded memory, and one whole revision on the disk.
#include <filesystem>
#include <thread>

#include "base/rng.hpp"
#include "kv/rocksdb/backend.hpp"
#include "kv/rocksdb/folder.hpp"
#include "kv/snapshot.hpp"
#include "store_harness.hpp"
#include "temporary_folder.hpp"

namespace whitewater::kv::test {
namespace {

constexpr int many_keys = 20'000;

void fill_with_lease(StoreHarness& h) {
  h.ok<LeaseResponse>(RaiseLevel{level_leases});
  h.ok<LeaseResponse>(GrantLease{7, 60});
  for (int i = 0; i < many_keys; ++i) (void)h.apply(PutRequest{"k" + std::to_string(100'000 + i), "v", 7});
  h.store().persist_upto(h.store().applied_index());
}

std::int64_t count_keys(StoreHarness& h) {
  RangeRequest request = everything();
  request.count_only = true;
  return h.range(request).count;
}

std::size_t count_records(SnapshotReader& reader) {
  while (reader.next_chunk(1UL << 20)) {
  }
  return reader.total()->record_count;
}

StoreHarness on_disk(const std::string& directory) {
  RocksdbOptions options;
  options.directory = directory;
  return StoreHarness(std::make_unique<RocksdbBackend>(options));
}

bool has_ingested_table(const std::string& directory) {
  return std::ranges::any_of(look_at(directory).tables, [&](std::uint64_t table) {
    return read_file(directory + "/" + table_name(table)).find("external_sst_file") != std::string::npos;
  });
}

// Up to 30 s.
bool comes_true(const std::function<bool()>& condition) {
  for (int i = 0; i < 3000; ++i) {
    if (condition()) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return false;
}

void persist_all(Store& store) {
  REQUIRE(comes_true([&] {
    store.persist_upto(store.applied_index());
    return store.persisted_index() == store.applied_index();
  }));
}

TEST_CASE("a long entry is applied in slices, and its revision appears whole") {
  StoreHarness h;
  fill_with_lease(h);
  Command command;
  SECTION("a deletion") { command = delete_of("k", "l"); }
  SECTION("a revoke") { command = RevokeLease{7, 0}; }
  SECTION("a transaction") { command = TxnRequest{{}, {{delete_of("k", "k11")}, {delete_of("k11", "l")}}, {}}; }
  Store& store = h.store();
  const Revision before = store.current_revision();
  int slices = 1;
  for (WorkBudget budget; !store.apply_some(store.applied_index().next(), encode_command(command), budget); ++slices) {
    REQUIRE(store.current_revision() == before);
    REQUIRE(count_keys(h) == many_keys);
    REQUIRE(h.get("k100000").value == "v");
    REQUIRE_FALSE(store.first_change("k100000", "", before + 1));
    budget = WorkBudget();
  }
  CHECK(slices >= 10);
  CHECK(store.current_revision() == before + 1);
  CHECK(count_keys(h) == 0);
  CHECK(store.size().overlay_bytes < 9UL * many_keys);
}

TEST_CASE("apply reads no answer, and the answer is that of its own revision however late it is read") {
  StoreHarness h;
  fill_with_lease(h);
  const TxnRequest txn{{}, {{put_of("k100000", "own")}, {everything()}, {put_of("k100001", "after")}}, {}};
  WorkBudget budget(1000);
  const auto applied = h.store().apply_some(h.store().applied_index().next(), encode_command(txn), budget);
  REQUIRE(applied);
  CHECK(applied->unread->held_bytes() == 0);
  h.erase("k", "l");
  h.compact(h.store().current_revision());
  h.compact_physically();
  const auto response = std::get<TxnResponse>(applied->unread->read_all({}));
  const auto& pairs = std::get<RangeResponse>(response.responses[1].op).kvs;
  REQUIRE(pairs.size() == many_keys);
  CHECK(pairs[0].value + pairs[1].value == "ownv");
  CHECK_FALSE(h.store().is_held());
}

TEST_CASE("finding the holder of a lock reads one record, however many wait") {
  StoreHarness h;
  fill_with_lease(h);
  RangeRequest holder = everything();
  holder.sort_target = SortTarget::create;
  holder.sort_order = SortOrder::ascend;
  holder.limit = 1;
  RangeRead read(holder, {.keys = many_keys / WorkBudget::read_units + 2});
  CHECK_FALSE(h.store().read_on(read));
  REQUIRE(read.is_done());
  CHECK(read.pairs().at(0).key == "k100000");
}

TEST_CASE("deleting takes no memory, and a compaction at that very revision gives all of it back") {
  const auto disk = std::make_shared<MemoryDisk>();
  StoreHarness h(std::make_unique<MemoryBackend>(disk));
  for (int i = 0; i < 100; ++i) h.put("k" + std::to_string(i), "v");
  const auto filled_bytes = h.store().index_bytes();
  const Revision deleted = h.erase("k", "l").header_revision;
  CHECK(h.store().index_bytes() == filled_bytes);
  h.compact(deleted);
  h.compact_physically();
  h.store().flush();
  SECTION("in the same run") {}
  SECTION("after a restart") { h = StoreHarness(std::make_unique<MemoryBackend>(disk)); }
  CHECK(h.store().index_bytes() == 0);
  // A watch may still begin there.
  CHECK(h.store().first_change("k5", "", deleted) == deleted);
  CHECK(count_records(*h.store().open_snapshot()) == 100);
  h.compact(h.put("a", "").header_revision);
  h.compact_physically();
  CHECK(count_records(*h.store().open_snapshot()) == 1);
  CHECK(h.store().record_bytes() == record_size_bytes(false, 1, 0));
}

TEST_CASE("a bulk write is on the disk as a whole or not at all") {
  const TemporaryFolder folder;
  std::optional<StoreHarness> h = on_disk(folder / "store");
  fill_with_lease(*h);
  auto hash = h->store().hash();
  h->ok<LeaseResponse>(RevokeLease{7, 0});
  SECTION("closed half way") {
    REQUIRE(h->store().persist_some(h->store().applied_index(), overlay_bytes_max, {}));
    h.reset();
  }
  SECTION("in RocksDB before the store has heard of it") {
    h->store().persist_upto(h->store().applied_index());
    REQUIRE(comes_true([&] { return !std::filesystem::exists(folder / "store/BULK.part"); }));
    const bool has_heard = h->store().persisted_index() == h->store().applied_index();
    CHECK(count_records(*h->store().open_snapshot()) == (has_heard ? 2 * many_keys : many_keys + 1));
    hash = h->store().hash();
    h.reset();
  }
  SECTION("finished, and then the manifest is lost") {
    persist_all(h->store());
    CHECK(h->store().durable_applied_index() == h->store().applied_index());
    REQUIRE(comes_true([&] { return !has_ingested_table(folder / "store"); }));
    hash = h->store().hash();
    h.reset();
    for (const auto& file : std::filesystem::directory_iterator(folder / "store")) {
      if (file.path().filename().string().starts_with("MANIFEST")) std::filesystem::resize_file(file.path(), 0);
    }
  }
  h = on_disk(folder / "store");
  CHECK(h->store().hash() == hash);
  h->store().check_invariants();
}

TEST_CASE("defragmenting gives back the space of compacted keys") {
  const TemporaryFolder folder;
  StoreHarness h = on_disk(folder / "store");
  base::Rng rng(1);
  std::string noise(100'000, '\0');
  for (char& byte : noise) byte = static_cast<char>(rng.next());
  for (int i = 0; i < 40; ++i) h.put("k" + std::to_string(i), noise);
  persist_all(h.store());
  h.store().flush();
  h.compact(h.erase("k1", "l").header_revision);
  h.compact_physically();
  REQUIRE(h.store().size().total_bytes > 4'000'000);
  h.store().start_defragmentation();
  REQUIRE(comes_true([&] { return h.store().defragmentation() == BackgroundWork::done; }));
  CHECK(h.store().size().total_bytes < 200'000);
  CHECK(h.get("k0").value == noise);
}

}  // namespace
}  // namespace whitewater::kv::test
