#include <set>

#include "store_harness.hpp"

using namespace whitewater;
using namespace whitewater::kv;
using namespace whitewater::kv::test;

namespace {

CompactionRequest compaction(Revision revision) { return {.revision = revision, .physical = false}; }

class ErasesBackend final : public MemoryBackend {
 public:
  using MemoryBackend::MemoryBackend;
  bool write(const WriteGroup& group, WriteMode mode) override {
    erased.insert(erased.end(), group.erases.begin(), group.erases.end());
    return MemoryBackend::write(group, mode);
  }

  std::vector<RecordId> erased;
};

}  // namespace

TEST_CASE("a compaction is refused at or below the last one and above the present") {
  StoreHarness h;
  CHECK(h.error(compaction(-1)) == ErrorCode::compacted);
  CHECK(h.error(compaction(2)) == ErrorCode::future_revision);
  h.put("a", "1");
  h.put("a", "2");
  CHECK(h.ok<CompactionResponse>(compaction(3)).header_revision == 3);
  CHECK(h.store().compact_revision() == 3);
  CHECK(h.error(compaction(3)) == ErrorCode::compacted);
  CHECK(h.error(compaction(2)) == ErrorCode::compacted);
  CHECK(h.store().current_revision() == 3);
  CHECK(h.get("a").version == 2);
}

TEST_CASE("physical compaction removes what no read can reach, in bounded steps") {
  auto disk = std::make_shared<MemoryDisk>();
  StoreHarness h(std::make_unique<MemoryBackend>(disk));
  for (int round = 0; round < 20; ++round) {
    for (int key = 0; key < 10; ++key) h.put("k" + std::to_string(key), std::to_string(round));
  }
  h.erase("k3");
  h.put("live", "1");
  h.compact(h.store().current_revision());
  const auto hash = h.store().hash();
  CHECK_FALSE(h.store().compact_step(7));  // nothing of it is persisted
  CHECK(h.store().physically_compacted_revision() == -1);
  h.store().persist_upto(h.store().applied_index());
  int steps = 0;
  while (h.store().compact_step(7)) ++steps;
  CHECK(steps >= 190 / 7);
  CHECK(h.store().physically_compacted_revision() == h.store().current_revision());
  CHECK(h.store().hash() == hash);
  h.store().flush();
  CHECK(disk->records.size() == 10);  // nine keys and "live": the tombstone of k3 is below the compaction
  std::size_t bytes = 0;
  for (const auto& [id, record] : disk->records) bytes += record_name_bytes + record.size();
  CHECK(h.store().record_bytes() == bytes);
  CHECK_FALSE(h.store().compact_step(7));
  h.store().check_invariants();
}

TEST_CASE("0019: a compaction erases in the order of history, so that each step touches few files") {
  auto owned = std::make_unique<ErasesBackend>();
  const std::vector<RecordId>& erased = owned->erased;
  StoreHarness h(std::move(owned));
  for (int i = 0; i < 12'000; ++i) h.put("k" + std::to_string(i * 7919 % 6000), "v");
  h.compact(h.store().current_revision());
  h.compact_physically();
  REQUIRE(erased.size() == 6000);
  CHECK(std::ranges::is_sorted(erased));
}

TEST_CASE("0019: after each step of a compaction the disk holds histories without a gap") {
  auto disk = std::make_shared<MemoryDisk>();
  StoreHarness h(std::make_unique<MemoryBackend>(disk));
  for (int i = 0; i < 2500; ++i) {
    h.put("k" + std::to_string(i * 7 % 50), "v");
    if (i % 9 == 0) h.erase("k" + std::to_string(i % 50));
    if (i % 1000 == 999) h.erase("k3", "k4");  // several records in one revision
  }
  h.compact(h.store().current_revision() - 20);
  h.store().persist_upto(h.store().applied_index());
  const auto hash = h.store().hash();
  std::set<std::size_t> record_counts;
  for (int step = 0; step < 1000 && h.store().compact_step(60); ++step) {
    h.put("k" + std::to_string(step % 50), "only in memory");
    h.store().flush();
    record_counts.insert(disk->records.size());
    StoreHarness restarted(std::make_unique<MemoryBackend>(std::make_shared<MemoryDisk>(*disk)));
    REQUIRE(restarted.store().hash() == hash);
    restarted.compact_physically();
    REQUIRE(restarted.store().hash() == hash);
  }
  CHECK(record_counts.size() > 30);
  h.store().flush();
  CHECK(disk->records.size() <= 50 + 20);
  h.store().check_invariants();
}

TEST_CASE("0013: what the records take is the same after a restart") {
  auto disk = std::make_shared<MemoryDisk>();
  StoreHarness h(std::make_unique<MemoryBackend>(disk));
  for (int i = 0; i < 200; ++i) h.put("k" + std::to_string(i % 30), std::string(static_cast<std::size_t>(i) * 37, 'v'));
  h.erase("k1", "k2");
  h.compact(150);
  h.compact_physically();
  CHECK(h.store().record_bytes() > 300'000);
  h.store().flush();
  StoreHarness again(std::make_unique<MemoryBackend>(disk));
  CHECK(again.store().record_bytes() == h.store().record_bytes());
}

TEST_CASE("writes and reads go on between the steps of a compaction") {
  StoreHarness h;
  for (int i = 0; i < 300; ++i) h.put("k" + std::to_string(i % 30), std::to_string(i));
  const Revision compacted = h.store().current_revision();
  h.compact(compacted);
  h.store().persist_upto(h.store().applied_index());
  for (int i = 0; h.store().compact_step(5); ++i) {
    h.put("k" + std::to_string(i % 30), "during");
    if (i % 7 == 0) h.erase("k" + std::to_string((i + 3) % 30));
    h.store().persist_upto(h.store().applied_index());
    auto past = everything();
    past.revision = compacted;
    const auto response = h.range(past);
    REQUIRE(response.count == 30);
    REQUIRE(response.kvs.size() == 30);
  }
  h.store().check_invariants();
}

TEST_CASE("a compaction that overtakes a running one is carried out after it") {
  StoreHarness h;
  for (int i = 0; i < 100; ++i) h.put("k" + std::to_string(i % 10), std::to_string(i));
  h.compact(50);
  h.store().persist_upto(h.store().applied_index());
  REQUIRE(h.store().compact_step(3));
  h.compact(100);
  h.compact_physically();
  CHECK(h.store().physically_compacted_revision() == 100);
  CHECK(h.range(everything()).count == 10);
}

TEST_CASE("a compaction step that the backend refuses changes nothing") {
  auto backend = std::make_unique<MemoryBackend>();
  auto* memory = backend.get();
  StoreHarness h(std::move(backend));
  for (int i = 0; i < 50; ++i) h.put("k", std::to_string(i));
  h.compact(40);
  h.store().persist_upto(h.store().applied_index());
  memory->set_busy(true);
  for (int i = 0; i < 3; ++i) CHECK(h.store().compact_step(10));
  CHECK(h.store().physically_compacted_revision() == -1);
  memory->set_busy(false);
  h.compact_physically();
  CHECK(h.store().physically_compacted_revision() == 40);
  CHECK(h.get("k").version == 50);
}

TEST_CASE("the hash is that of the content, whatever the progress of compaction and persistence (S58)") {
  StoreHarness fast;
  StoreHarness slow;
  for (int i = 0; i < 200; ++i) {
    for (auto* h : {&fast, &slow}) {
      h->put("k" + std::to_string(i % 17), std::to_string(i));
      if (i % 5 == 0) h->erase("k" + std::to_string(i % 11));
      if (i % 40 == 39) h->compact(h->store().current_revision() - 7);
      if (i % 70 == 69) h->compact(h->store().current_revision());
    }
    if (i % 3 == 0) fast.compact_physically();
    REQUIRE(fast.store().hash() == slow.store().hash());
  }
  const auto before = fast.store().hash();
  fast.put("k1", "other");
  CHECK(fast.store().hash() != before);
}

TEST_CASE("stores that differ in one value, one revision or one compaction differ in hash") {
  const auto hash_of = [](const char* value, bool extra_revision, bool compacts) {
    StoreHarness h;
    h.put("a", value);
    h.put("b", "1");
    if (extra_revision) h.put("b", "1");
    if (compacts) h.compact(2);
    return h.store().hash();
  };
  CHECK(hash_of("x", false, false) == hash_of("x", false, false));
  CHECK(hash_of("x", false, false) != hash_of("y", false, false));
  CHECK(hash_of("x", false, false) != hash_of("x", true, false));
  CHECK(hash_of("x", false, false) != hash_of("x", false, true));
}

TEST_CASE("0019: a compaction leaves the record of a pair that another thread has yet to read") {
  StoreHarness h;
  h.put("a", "old");
  const auto value_at = [](const RecordSource& records, Revision revision) {
    std::string value;
    const RecordId id{revision, 0};
    const auto take = [&](std::size_t, std::string_view bytes) { value = decode_own_record(bytes).value; };
    CHECK(records.read({&id, 1}, Caching::bypass, take));
    return value;
  };
  const bool is_shared = GENERATE(true, false);
  const auto take_pin = [&] {
    return is_shared ? h.store().pin_uncompacted() : h.store().pin(h.store().current_revision());
  };
  CHECK(h.store().read_unpersisted({2, 0}, [](std::size_t, std::string_view) {}));  // it belongs to the store's thread
  h.store().persist_upto(Index(1));
  CHECK_FALSE(h.store().read_unpersisted({2, 0}, [](std::size_t, std::string_view) {}));
  std::shared_ptr<const RecordSource> pin = take_pin();
  CHECK(h.store().is_held());

  h.put("a", "new");
  h.compact(3);
  h.compact_physically();
  CHECK(h.store().is_held());
  REQUIRE(h.store().physically_compacted_revision() < 3);
  CHECK(value_at(*pin, 2) == "old");

  // A later pair does not need what this compaction erases.
  pin = take_pin();
  h.compact_physically();
  CHECK(h.store().physically_compacted_revision() == 3);
  CHECK(value_at(*pin, 3) == "new");
  pin.reset();
  CHECK_FALSE(h.store().is_held());
}
