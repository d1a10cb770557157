// Reads that the index or the cache of records answers without the backend.
#include "kv/rocksdb/record_cache.hpp"

#include <thread>

#include "kv/range_read.hpp"
#include "kv/rocksdb/cached_records.hpp"
#include "store_harness.hpp"

namespace whitewater::kv::test {
namespace {

std::string record_text(Revision main, std::size_t size_bytes) {
  std::string text = std::to_string(main);
  text.resize(std::max(size_bytes, text.size()), '.');
  return text;
}

base::SharedBytes find(const RecordCache& cache, RecordId id) {
  base::SharedBytes found;
  cache.find({&id, 1}, {&found, 1});
  return found;
}

// Counts the records that are read from it.
class CountingBackend final : public MemoryBackend {
 public:
  explicit CountingBackend(std::size_t cache_bytes) : records_(std::make_shared<CachedRecords>(*this, cache_bytes)) {}
  ~CountingBackend() override { records_->close(); }
  CountingBackend(const CountingBackend&) = delete;
  CountingBackend& operator=(const CountingBackend&) = delete;

  [[nodiscard]] std::shared_ptr<const RecordSource> records() const override { return records_; }
  void read(std::span<const RecordId> ids, const RecordSource::Visit& visit) const override {
    reads += ids.size();
    MemoryBackend::read(ids, visit);
  }

  mutable std::size_t reads = 0;

 private:
  std::shared_ptr<CachedRecords> records_;
};

struct CountingStore {
  explicit CountingStore(std::size_t cache_bytes)
      : backend(new CountingBackend(cache_bytes)), h(std::unique_ptr<Backend>(backend)) {}
  void persist() { h.store().persist_upto(h.store().applied_index()); }

  CountingBackend* backend;
  StoreHarness h;
};

TEST_CASE("the cache keeps the newest records within its size, whatever their size is") {
  constexpr std::size_t bytes_max = 1UL << 20;
  RecordCache cache(bytes_max);
  Revision main = 0;
  for (const std::size_t size_bytes : {1, 5000, 40, 16'000}) {
    ++main;
    cache.add({main, 0}, record_text(main, size_bytes));
    const RecordId first{main, 0};
    const base::SharedBytes kept = find(cache, first);
    std::size_t highest_bytes = 0;
    for (std::size_t added = 0; added < 2 * bytes_max; added += size_bytes + 64) {
      ++main;
      cache.add({main, 0}, record_text(main, size_bytes));
      highest_bytes = std::max(highest_bytes, cache.held_bytes());
    }
    CHECK(highest_bytes <= bytes_max);
    CHECK(find(cache, first).empty());
    CHECK(find(cache, {main, 1}).empty());
    if (size_bytes > 1) CHECK(find(cache, {main - 20, 0}).view() == record_text(main - 20, size_bytes));
    CHECK(kept.view() == record_text(first.main, size_bytes));
  }
  cache.add({++main, 0}, std::string(bytes_max / 8, 'x'));
  CHECK(find(cache, {main, 0}).empty());
}

TEST_CASE("0019: awaited records stay in the cache among those that were read, and give way to each other") {
  constexpr std::size_t bytes_max = 1UL << 20;
  RecordCache cache(bytes_max);
  Revision main = 1;
  for (; main <= 10'000; ++main) {
    cache.add({main, 0}, record_text(main, 500), true);
    if (main % 50 != 0) REQUIRE_FALSE(find(cache, {main, 0}).empty());
  }
  CHECK(find(cache, {49, 0}).empty());
  for (Revision awaited = 50; awaited <= 5'000; awaited += 50) {
    REQUIRE(find(cache, {awaited, 0}).view() == record_text(awaited, 500));
  }
  for (; main <= 20'000; ++main) cache.add({main, 0}, record_text(main, 500), true);
  CHECK(cache.held_bytes() <= bytes_max);
  CHECK(find(cache, {50, 0}).empty());
  CHECK(find(cache, {15'000, 0}).empty());
  CHECK_FALSE(find(cache, {19'000, 0}).empty());
}

TEST_CASE("threads that fill the cache together find whole records or none") {
  RecordCache cache(256UL << 10);
  std::atomic<int> wrong = 0;
  const auto work = [&](Revision step) {
    for (Revision i = 1; i < 20'000; ++i) {
      const Revision main = i * step % 1000 + 1;
      const base::SharedBytes found = find(cache, {main, 0});
      if (found.empty()) cache.add({main, 0}, record_text(main, 500));
      if (!found.empty() && found.view() != record_text(main, 500)) ++wrong;
    }
  };
  std::thread other(work, 7);
  work(13);
  other.join();
  CHECK(wrong == 0);
}

TEST_CASE("a value is read from the backend once, but a check of the disk reads it again") {
  CountingStore counting(1UL << 20);
  counting.h.put("a", "1");
  counting.persist();
  CHECK(counting.h.get("a").value == "1");
  CHECK(counting.h.get("a").value == "1");
  CHECK(counting.backend->reads == 1);
  (void)counting.h.store().hash();
  CHECK(counting.backend->reads == 2);
}

TEST_CASE("S209: the cache grows beyond 128 MiB only with the store") {
  constexpr std::size_t mib = 1UL << 20;
  CountingStore counting(1000 * mib);
  const RecordSource& records = *counting.h.store().persisted_records();
  for (const auto& [store_mib, cache_mib] : {std::pair(10UL, 128UL), {600, 300}, {5000, 1000}}) {
    records.fit_cache_to(store_mib * mib);
    CHECK(records.cache_bytes_max() == cache_mib * mib);
  }
}

TEST_CASE("records that are read after their store has closed are refused") {
  std::shared_ptr<const RecordSource> records;
  {
    CountingStore counting(0);
    counting.h.put("a", "1");
    counting.persist();
    records = counting.h.store().persisted_records();
  }
  const RecordId id{2, 0};
  CHECK_FALSE(records->read({&id, 1}, Caching::fill, [](std::size_t, std::string_view) { FAIL("visited"); }));
}

TEST_CASE(
    "keys, leases and the exact sizes of values come from the index, and of earlier revisions from their records") {
  CountingStore counting(0);
  StoreHarness& h = counting.h;
  (void)h.apply(RaiseLevel{level_max});
  (void)h.apply(GrantLease{7, 60});
  const std::vector<std::size_t> sizes{0, 1, 1023, 1024, 1025, 131'071, 3'000'001};
  for (std::size_t i = 0; i < sizes.size(); ++i) {
    (void)h.ok<PutResponse>(
        PutRequest{.key = "k" + std::to_string(i), .value = std::string(sizes[i], 'v'), .lease = i == 1 ? 7 : 0});
  }
  counting.persist();
  RangeRequest keys = everything();
  keys.keys_only = true;
  std::vector<KeyValue> expected = h.range(everything()).kvs;
  for (KeyValue& pair : expected) pair.value.clear();
  const auto located_sizes = [&](Revision revision) {
    RangeRequest request = everything();
    request.revision = revision;
    std::vector<std::size_t> found;
    for (RangeRead read(request, {.leaves_values = true}); !read.is_done();) {
      REQUIRE_FALSE(h.store().read_on(read).has_value());
      for (const LocatedPair& pair : read.located()) found.push_back(pair.head.value_bytes);
    }
    return found;
  };
  counting.backend->reads = 0;
  CHECK(h.range(keys).kvs == expected);
  CHECK(located_sizes(0) == sizes);
  CHECK(counting.backend->reads == 0);

  keys.revision = h.store().current_revision();
  h.put("k1", "without a lease");
  CHECK(h.range(keys).kvs == expected);
  CHECK(located_sizes(keys.revision) == sizes);
  CHECK(counting.backend->reads == 2);
  keys.revision = 0;
  CHECK(h.range(keys).kvs.at(1).lease == 0);
}

TEST_CASE("0019: once a previous value was asked for, the next ones come from the cache") {
  CountingStore counting(4UL << 20);
  StoreHarness& h = counting.h;
  h.put("a", "1");
  counting.persist();
  CHECK(h.store().persisted_records()->cached_bytes() == 0);
  CHECK_FALSE(h.store().pair_before("a", h.store().current_revision()).has_value());
  for (int i = 2; i <= 5; ++i) {
    const Revision revision = h.put("a", std::to_string(i)).header_revision;
    const auto previous = h.store().pair_before("a", revision);
    REQUIRE(previous.has_value());
    CHECK(previous->value == std::to_string(i - 1));
    CHECK(previous->mod_revision == revision - 1);
    counting.persist();
  }
  CHECK(counting.backend->reads == 1);
}

}  // namespace
}  // namespace whitewater::kv::test
