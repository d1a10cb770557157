// A start from the image of the index. The control is a scan of the same records.
#include <filesystem>

#include "base/codec.hpp"
#include "base/crc32c.hpp"
#include "base/protobuf.hpp"
#include "kv/auth_table.hpp"
#include "kv/check.hpp"
#include "kv/kept_tombstones.hpp"
#include "kv/leases.hpp"
#include "kv/remains.hpp"
#include "kv/rocksdb/backend.hpp"
#include "random_request.hpp"
#include "store_harness.hpp"
#include "temporary_folder.hpp"

namespace whitewater::kv::test {
namespace {

using Draft = ImageStatus::Draft;

void save(Store& store) {
  store.persist_upto(store.applied_index());
  store.flush();
}

void finish_image(Store& store) {
  save(store);
  const auto give_up = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  while (store.image_status().draft != Draft::none && std::chrono::steady_clock::now() < give_up)
    store.image_step(1000);
  REQUIRE(store.image_status().draft == Draft::none);
}

void make_image(Store& store) {
  REQUIRE(store.begin_image());
  finish_image(store);
}

// One block, with the right checksum.
std::string image_of(std::string_view payload) {
  std::string image;
  base::ByteWriter writer(image);
  writer.u32(static_cast<std::uint32_t>(payload.size()));
  writer.u32(base::crc32c(payload));
  writer.bytes(payload);
  return image;
}

std::string records_of(const MemoryDisk& disk) {
  std::string records;
  for (const auto& [id, bytes] : disk.records) append_record(records, id, bytes);
  return records;
}

struct Restartable {
  std::shared_ptr<MemoryDisk> disk = std::make_shared<MemoryDisk>();
  std::unique_ptr<StoreHarness> h;
  MemoryBackend* backend = nullptr;

  Restartable() { crash(); }
  [[nodiscard]] Store& store() const { return h->store(); }
  void crash() {
    h.reset();
    auto opened = std::make_unique<MemoryBackend>(disk);
    backend = opened.get();
    h = std::make_unique<StoreHarness>(std::move(opened));
    store().check_invariants();
  }
  // Returns the doubt.
  std::string restart() {
    save(store());
    crash();
    return store().opening().doubt;
  }

  // Both then finish their compactions, which must leave the same records.
  void check_against_scan() const {
    auto copy = std::make_shared<MemoryDisk>(*disk);
    copy->image.clear();
    StoreHarness scanned(std::make_unique<MemoryBackend>(copy));
    REQUIRE(store().hash() == scanned.store().hash());
    REQUIRE(store().check_index(disk->meta, records_of(*disk)) == std::nullopt);
    REQUIRE(h->range(everything()).kvs == scanned.range(everything()).kvs);
    for (const auto& [id, lease] : scanned.store().leases().all())
      REQUIRE(store().leases().find(id)->keys == lease.keys);
    for (StoreHarness* one : {h.get(), &scanned}) {
      one->compact_physically();
      one->store().flush();
    }
    REQUIRE(disk->records == copy->records);
    REQUIRE(store().record_bytes() == scanned.store().record_bytes());
  }
};

}  // namespace

TEST_CASE("S102: whatever happens while an image is written and afterwards, a start gives what a scan gives") {
  std::size_t from_images = 0;
  std::size_t beside_compactions = 0;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    INFO("seed " << seed);
    base::Rng rng(seed);
    Restartable one;
    one.h->apply(RaiseLevel{level_leases});
    save(one.store());
    for (int step = 0; step < 1500; ++step) {
      Store& store = one.store();
      RandomShape shape{.keys = 30, .current = store.current_revision()};
      for (const auto& [id, entry] : store.leases().all()) shape.leases[id] = entry.lease;
      const Command command = random_command(rng, shape);
      if (!check_request(command) && !std::holds_alternative<CompactionRequest>(command)) one.h->apply(command);
      if (rng.chance(1, 80))
        one.h->apply(CompactionRequest{shape.current - static_cast<Revision>(rng.in_range(0, 60)), false});
      if (rng.chance(1, 10)) store.persist_upto(store.applied_index());
      if (rng.chance(1, 3)) store.compact_step(rng.in_range(1, 8));
      if (rng.chance(1, 10)) store.flush();
      if (store.image_status().draft == Draft::none && rng.chance(1, 5)) (void)store.begin_image();
      store.image_step(rng.in_range(1, 40));
      if (!rng.chance(1, 40)) continue;
      one.crash();
      const StoreOpening& opening = one.store().opening();
      REQUIRE((opening.doubt.empty() || opening.doubt == "a compaction has overtaken it"));
      from_images += opening.image ? 1 : 0;
      beside_compactions += opening.image && one.disk->meta.compaction_finished < one.disk->meta.compacted ? 1 : 0;
      if (rng.chance(1, 2)) one.check_against_scan();
    }
  }
  CHECK(from_images > 500);
  CHECK(beside_compactions > 30);
}

TEST_CASE("S102: an image that a compaction has overtaken revives no deleted key") {
  Restartable one;
  for (int i = 0; i < 1000; ++i) one.h->put("key" + std::to_string(i), "v");
  make_image(one.store());
  one.h->erase("key501");
  one.h->compact(one.h->put("other", "v").header_revision);
  one.h->compact_physically();
  CHECK(one.store().image_status().backlog > 900);  // an estimate of all records
  CHECK(one.restart() == "a compaction has overtaken it");
  CHECK(one.store().size().keys == 1000);
  CHECK(one.disk->image.empty());
}

TEST_CASE("S102: a compaction that removes records ends the draft, which may be in the middle of a key") {
  Restartable one;
  for (int i = 0; i < 5; ++i) one.h->put("key", "v");
  REQUIRE(one.store().begin_image());
  one.store().image_step(2);
  REQUIRE(one.store().image_status().draft == Draft::writing);
  one.h->compact(4);
  one.h->compact_physically();
  CHECK(one.store().image_status().draft == Draft::none);
}

TEST_CASE("S102: an image does not fit an older state of its store") {
  Restartable one;
  one.h->put("a", "1");
  one.h->put("a", "2");
  one.h->compact(3);
  save(one.store());
  const MemoryDisk before = *one.disk;
  one.h->compact_physically();
  SECTION("that lacks the erases of a compaction") {
    make_image(one.store());
    one.disk->records = before.records;
    one.disk->meta = before.meta;
  }
  SECTION("that lacks a write which the image has left out") {
    save(one.store());
    const MemoryDisk at_point = *one.disk;
    REQUIRE(one.store().begin_image());
    one.h->put("a", "3");
    finish_image(one.store());
    one.disk->records = at_point.records;
    one.disk->meta = at_point.meta;
  }
  one.crash();
  CHECK(one.store().opening().doubt == "it is newer than the store");
  CHECK(one.h->get("a").version == 2);
}

TEST_CASE("S102: the image of another store, or of a copy that has gone another way, is not used") {
  Restartable one;
  Restartable other;
  const bool is_copy = GENERATE(true, false);
  if (!is_copy) other.disk->identity = "other";
  one.h->put("mine", "1");
  other.h->put("foreign", "1");
  make_image(other.store());
  one.disk->image = other.disk->image;
  CHECK(one.restart() == (is_copy ? "it does not fit the records" : "it is another store's"));
  CHECK(one.h->show(everything()) == "mine=1");
}

TEST_CASE("a start reads only the records behind the image, and the users, roles and leases that it names") {
  Restartable one;
  one.h->apply(RaiseLevel{level_users});
  one.h->ok<Done>(ChangeAuth{.kind = ChangeAuth::Kind::add_user, .user = "ann"});
  one.h->ok<Done>(ChangeAuth{.kind = ChangeAuth::Kind::add_role, .role = "readers"});
  // More than two levels of the tree, and several blocks.
  for (int i = 0; i < 9000; ++i) one.h->put(std::to_string(i * 7919 % 9000) + std::string(50, 'k'), "v");
  make_image(one.store());
  REQUIRE(one.disk->image.size() > 2 * image_block_bytes);
  one.h->put("later", "v");
  CHECK(one.store().image_status().backlog == 1);
  const std::uint64_t index_bytes = one.store().index_bytes();
  CHECK(one.restart().empty());
  CHECK(one.store().opening().records == 1);
  CHECK(one.store().image_status().backlog == 1);
  CHECK(one.store().index_bytes() == index_bytes);
  CHECK(one.store().auth().find_user("ann") != nullptr);
  one.check_against_scan();
  one.h->compact(one.h->erase("1", "9").header_revision);
  one.h->compact_physically();
  one.store().check_invariants();
}

TEST_CASE("any flipped bit or cut in an image leads to a scan; with a right checksum it still ends no process") {
  Restartable one;
  one.h->apply(RaiseLevel{level_leases});
  one.h->apply(GrantLease{5, 10});
  for (const char* key : {"a", "ab", "a", "b"}) one.h->put(key, "v");
  one.h->compact(one.h->erase("b").header_revision);
  one.h->compact_physically();
  make_image(one.store());
  const std::string whole = one.disk->image;
  for (std::size_t bit = 0; bit < 8 * whole.size(); ++bit) {
    std::string flipped = whole;
    flipped[bit / 8] = static_cast<char>(flipped[bit / 8] ^ 1 << bit % 8);
    for (const std::string& image : {flipped, whole.substr(0, std::max<std::size_t>(1, bit / 8))}) {
      one.disk->image = image;
      REQUIRE(one.restart() == "it is damaged");
      REQUIRE(one.h->show(everything()) == "a=v ab=v");
    }
    one.disk->image = image_of(flipped.substr(image_block_head_bytes));
    one.restart();
  }
}

TEST_CASE("S157: a start does not count through the erased tombstones that an image claims") {
  Restartable one;
  const Revision claimed = one.h->put("a", "v").header_revision;
  const Revision point = one.h->put("b", "v").header_revision;
  make_image(one.store());
  std::string payload = one.disk->image.substr(image_block_head_bytes);
  const std::size_t end_item = payload.size() - 2;
  REQUIRE(payload[end_item] == static_cast<char>(ImageItem::end));
  std::string run(1, static_cast<char>(ImageItem::kept_tombstones));
  for (const Revision field : {claimed, Revision{0}, Revision{record_sub_lease}, Revision{100}})
    base::append_varint(run, static_cast<std::uint64_t>(field));
  for (int i = 0; i < 1000; ++i) payload.insert(end_item, run);
  one.h->compact(point);
  one.h->compact_physically();
  one.disk->image = image_of(payload);
  REQUIRE(one.restart().empty());
  REQUIRE(one.store().opening().image);
  one.check_against_scan();
}

TEST_CASE("S157: tombstones are forgotten by revision, and those of the compacted revision stay") {
  KeptTombstones kept;
  kept.add({4, 0}, 100, 3);
  kept.add({5, 1}, 10);
  kept.forget_below(5);
  CHECK(kept.obsolete(6, 10) == std::vector<RecordId>{{5, 1}});
  CHECK(kept.record_bytes() == 10);
}

TEST_CASE("the last image stays until the store has flushed what the next one needs, and also if the next one fails") {
  Restartable one;
  one.h->put("a", "1");
  make_image(one.store());
  const std::string first = one.disk->image;
  one.h->put("b", "1");
  REQUIRE(one.store().begin_image());
  for (int i = 0; i < 20; ++i) one.store().image_step(100);
  CHECK(one.store().image_status().draft == Draft::awaits_flush);
  one.backend->image_file()->answer = BackgroundWork::no_room;
  finish_image(one.store());
  CHECK(one.disk->image == first);
  CHECK(one.store().image_status().backlog == 1);
}

TEST_CASE("a store that may be damaged has no image, so that its next start reads every record") {
  Restartable one;
  one.h->put("a", "1");
  make_image(one.store());
  one.store().give_up_images();
  CHECK(one.disk->image.empty());
  CHECK_FALSE(one.store().begin_image());
}

TEST_CASE("S103: a record that the index lacks or contradicts is found") {
  Restartable one;
  one.h->put("a", "1");
  save(one.store());
  const auto finding_with = [&](RecordView record) {
    std::string records;
    append_record(records, {2, 0}, encode_record(record));
    return one.store().check_index(one.disk->meta, records).value_or("none");
  };
  const RecordView right{.key = "a", .create_revision = 2, .version = 1, .value = "1"};
  CHECK(finding_with(right) == "none");
  RecordView wrong = right;
  wrong.key = "b";
  CHECK(finding_with(wrong) == "the index of the keys lacks a record of revision 2");
  wrong = right;
  wrong.version = 2;
  CHECK(finding_with(wrong) == "the index of the keys contradicts a record of revision 2");
}

TEST_CASE("RocksDB's folder keeps the image, and a compaction that was cut short goes on from it") {
  const TemporaryFolder folder;
  RocksdbOptions options;
  options.directory = folder / "store";
  std::uint64_t hash = 0;
  {
    StoreHarness h(std::make_unique<RocksdbBackend>(options));
    for (int i = 0; i < 6000; ++i) h.put(std::to_string(i % 3000) + std::string(400, 'k'), std::to_string(i));
    make_image(h.store());
    REQUIRE(h.store().begin_image());
    h.compact(h.store().current_revision());
    save(h.store());
    while (!h.store().is_compaction_erasing()) REQUIRE(h.store().compact_step(100));
    for (int i = 0; i < 3; ++i) REQUIRE(h.store().compact_step(100));
    hash = h.store().hash();
  }
  CHECK_FALSE(std::filesystem::exists(folder / "store/INDEX.new"));
  StoreHarness h(std::make_unique<RocksdbBackend>(options));
  REQUIRE(h.store().opening().image);
  CHECK(h.store().hash() == hash);
  CHECK_FALSE(h.store().begin_image());
  h.compact_physically();
  std::size_t records = 0;
  h.store().for_each_change_after({}, [&](RecordId, std::string_view) { return ++records > 0; });
  CHECK(records == 3000);
}

}  // namespace whitewater::kv::test
