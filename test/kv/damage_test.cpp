// What a store does about damage, whatever its backend is, and how a new store is made of remains.
#include "kv/damage.hpp"

#include "kv/history_read.hpp"
#include "kv/snapshot.hpp"
#include "kv/stand_in.hpp"
#include "read_remains.hpp"
#include "store_harness.hpp"

namespace whitewater::kv::test {
namespace {

// The keys k2 to k11, each of the revision in its name.
struct TenKeys {
  TenKeys() {
    for (int revision = 2; revision <= 11; ++revision) h.put("k" + std::to_string(revision), "v");
    h.store().persist_upto(h.store().applied_index());
    h.store().flush();
  }

  std::shared_ptr<MemoryDisk> disk = std::make_shared<MemoryDisk>();
  MemoryBackend* backend = new MemoryBackend(disk);
  StoreHarness h{std::unique_ptr<Backend>(backend)};
};

TEST_CASE("damage has a sentence for the repair, and the advice only in its message") {
  const StoreDamage damage("a block is bad");
  CHECK(damage.code() == base::ExitCode::corrupt);
  CHECK(damage.sentence() == "a block is bad");
  CHECK_THAT(damage.what(), contains_text("store: a block is bad. Keep this disk"));
}

TEST_CASE("a record that is hidden or does not decode fails its readers, and the store says so") {
  TenKeys f;
  if (GENERATE(true, false)) {
    f.backend->add_hole({{4, 0}, {5, 0}});
  } else {
    REQUIRE(f.backend->edit_record({5, 0}, "?"));
  }
  Store& store = f.h.store();
  CHECK(f.h.get("k4").value == "v");
  CHECK(f.h.get("k6").value == "v");
  CHECK_FALSE(store.failure());
  SECTION("a key") { CHECK_THROWS_AS(store.range(range_of("k5")), StoreDamage); }
  SECTION("a previous pair") { CHECK_THROWS_AS(store.pair_before("k5", 7), StoreDamage); }
  SECTION("the history") {
    HistoryRead read(2, 11);
    CHECK_THROWS_AS(store.read_on(read), StoreDamage);
  }
  SECTION("a view") { CHECK_THROWS_AS(read_all(*remains_of(store.open_view()), 100), StoreDamage); }
  REQUIRE(store.failure());
  CHECK(store.failure()->is_damage);
  CHECK_THROWS_AS(Store(std::make_unique<MemoryBackend>(f.disk)), StoreDamage);
  for (const auto& remains : {store.open_remains(), open_damaged(f.disk)}) {
    const ReadRemains read = read_all(*remains, 100);
    CHECK(read.records.size() == 9);
    CHECK(read.holes.size() == 1);
    CHECK(read.hides({5, 0}));
  }
}

TEST_CASE("a store that has met damage in the middle of an entry still tells what it had before") {
  TenKeys f;
  f.backend->add_hole({{4, 0}, {5, 0}});
  PutRequest keeps_value = put_of("k5", "");
  keeps_value.ignore_value = true;
  TxnRequest txn;
  txn.success = {{put_of("k2", "new")}, {delete_of("k3")}, {keeps_value}};
  CHECK_THROWS_AS(f.h.apply(txn), StoreDamage);
  Store& store = f.h.store();
  CHECK(store.applied_index() == Index(10));
  CHECK(store.current_revision() == 11);
  CHECK(store.size().total_bytes > 0);
  CHECK_FALSE(store.is_obsolete_put({2, 0}, "k2", 20));
  CHECK(read_all(*store.open_remains(), 100).records.size() == 9);
}

TEST_CASE("remains give any range, and end a hole with the range") {
  TenKeys f;
  f.backend->add_hole({{4, 0}, {7, 0}});
  const auto remains = open_damaged(f.disk);
  CHECK(read_all(*remains, 1, {2, 0}, {4, 0}).records.size() == 2);
  CHECK(read_all(*remains, 1, {2, 0}, {4, 0}).holes.empty());
  CHECK(remains->read({5, 0}, {6, 0}, 100) == RecordPiece{{}, {5, 0}, {6, 0}});
  CHECK(remains->read({11, 0}, end_of_records, 100) == RecordPiece{{}, end_of_records, {}});
  f.backend->add_hole({{11, 0}, {11, record_sub_meta}});
  CHECK(open_damaged(f.disk) == nullptr);
}

TEST_CASE("a put is obsolete when a record at or below the compaction follows it, before and after its removal") {
  StoreHarness h;
  h.put("a", "2");
  h.put("a", "3");
  h.put("gone", "4");
  h.erase("gone");
  h.put("back", "6");
  h.erase("back");
  h.put("a", "8");
  h.put("back", "9");
  CHECK_FALSE(h.store().is_obsolete_put({2, 0}, "a", 2));
  for (int round = 0; round < 2; ++round) {
    CHECK(h.store().is_obsolete_put({2, 0}, "a", 7));
    CHECK_FALSE(h.store().is_obsolete_put({3, 0}, "a", 7));
    CHECK(h.store().is_obsolete_put({3, 0}, "a", 8));
    CHECK(h.store().is_obsolete_put({4, 0}, "gone", 7));
    CHECK(h.store().is_obsolete_put({6, 0}, "back", 7));
    CHECK_FALSE(h.store().is_obsolete_put({9, 0}, "back", 7));
    CHECK_FALSE(h.store().is_obsolete_put({12, 0}, "later", 20));
    if (round == 0) h.compact(7);
    h.compact_physically();
  }
}

TEST_CASE("a stand-in has an applied index and a configuration, and gives nothing to anybody") {
  const auto store = make_stand_in(Index(70), "members");
  CHECK(store->applied_index() == Index(70));
  CHECK(store->configuration() == "members");
  store->flush();
  store->persist_upto(Index(70));
  CHECK(store->durable_applied_index() == Index());
  CHECK(store->open_remains() == nullptr);
  CHECK_THROWS_AS(store->open_snapshot()->next_chunk(100), StoreDamage);
  store->note_damage("it does not open");
  CHECK(store->failure()->text == "it does not open");
  store->check_invariants();
}

TEST_CASE("pieces make the same store, and one that is out of order or malformed changes nothing") {
  TenKeys f;
  const auto remains = remains_of(f.h.store().open_view());
  auto* backend = new MemoryBackend;
  SnapshotWriter writer(std::unique_ptr<Backend>(backend), {remains->meta()});
  const RecordPiece first = remains->read({}, {6, 0}, 1000);
  const RecordPiece second = remains->read(first.upto, end_of_records, 1000);
  REQUIRE(writer.add_records(first.records));
  CHECK(writer.add_records({}));
  CHECK(writer.add_records(first.records).error() == base::Errc::out_of_order);
  CHECK(writer.add_records(second.records + "x").error() == base::Errc::malformed);
  CHECK(writer.add_records(second.records + second.records).error() == base::Errc::malformed);
  CHECK(writer.add_records(std::string(snapshot_chunk_bytes_max + 1, 'x')).error() == base::Errc::limit_exceeded);
  backend->set_busy(true);
  CHECK(writer.add_records(second.records).error() == base::Errc::too_many_requests);
  backend->set_busy(false);
  CHECK(writer.position() == RecordId{6, 0});
  REQUIRE(writer.add_records(second.records));
  REQUIRE(writer.begin_finish());
  CHECK(writer.add_records({}).error() == base::Errc::out_of_order);
  REQUIRE(writer.is_durable());
  CHECK(writer.take_store()->hash() == f.h.store().hash());
}

}  // namespace
}  // namespace whitewater::kv::test
