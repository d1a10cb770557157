// The store in RocksDB on a volume that is almost full, and full: a real file system says so.
#include <chrono>
#include <fstream>
#include <thread>
#include <utility>

#include "base/rng.hpp"
#include "kv/rocksdb/backend.hpp"
#include "small_volume.hpp"
#include "store_harness.hpp"

using namespace whitewater;
using namespace whitewater::kv;
using namespace whitewater::kv::test;

namespace {

constexpr std::uint64_t mebibyte = 1UL << 20;

std::unique_ptr<StoreHarness> open(const SmallVolume& volume) {
  RocksdbOptions options;
  options.directory = volume.path() + "/store";
  options.background_bytes_per_second = 1L << 30;
  return std::make_unique<StoreHarness>(std::make_unique<RocksdbBackend>(options));
}
void persist(StoreHarness& h) { h.store().persist_upto(h.store().applied_index()); }
std::string key_of(int i) { return "key/" + std::to_string(1'000'000 + i); }

// Bytes that do not compress.
std::string noise(base::Rng& rng, std::size_t size) {
  std::string out;
  while (out.size() < size) {
    const std::uint64_t bits = rng.next();
    out.append(reinterpret_cast<const char*>(&bits), sizeof bits);
  }
  return out;
}

void rest() { std::this_thread::sleep_for(std::chrono::milliseconds(20)); }

// Everything applied so far is durable within 30 s: RocksDB looks for room every 5 s.
bool becomes_durable(StoreHarness& h) {
  const Index wanted = h.store().applied_index();
  for (int i = 0; i < 1500; ++i) {
    persist(h);
    if (i % 10 == 0) h.store().flush_async();
    if (h.store().durable_applied_index() >= wanted) return true;
    rest();
  }
  return false;
}

// Waits until compactions have ended.
std::uint64_t settled_free_bytes(const SmallVolume& volume) {
  std::uint64_t free_bytes = 0;
  for (int same = 0, i = 0; same < 75 && i < 3000; ++i) {
    same = std::exchange(free_bytes, volume.free_bytes()) == free_bytes ? same + 1 : 0;
    rest();
  }
  return free_bytes;
}

// The file that takes all the room.
std::string fill_up(const SmallVolume& volume) {
  const std::string path = volume.path() + "/foreign";
  std::ofstream out(path, std::ios::binary);
  const std::string block(mebibyte / 4, 'x');
  while (out.write(block.data(), static_cast<std::streamsize>(block.size())).flush()) {
  }
  REQUIRE(volume.free_bytes() < mebibyte);
  return path;
}

}  // namespace

TEST_CASE("0004: on an almost full volume compactions go on and give back the space of deleted keys") {
  const SmallVolume volume(448);
  if (!volume.obstacle().empty()) {
    WARN("skipped: " << volume.obstacle());
    return;
  }
  auto h = open(volume);
  base::Rng rng(1);
  int keys = 0;
  while (volume.free_bytes() > 100 * mebibyte) {
    h->put(key_of(keys++), noise(rng, 16'000));
    persist(*h);
    if (keys % 1000 == 0) h->store().flush();
  }
  REQUIRE(becomes_durable(*h));
  const std::uint64_t free_before = settled_free_bytes(volume);

  for (int i = 0; i < keys; i += 10) h->erase(key_of(i));
  h->compact(h->store().current_revision());
  persist(*h);
  std::uint64_t free_least = free_before;
  int more = 0;
  const auto is_enough = [&] { return volume.free_bytes() > free_before + mebibyte * 10 && more >= 500; };
  for (int i = 0; i < 3000 && !is_enough(); ++i) {
    (void)h->store().compact_step(200);
    if (more < 500) h->put("more/" + std::to_string(more++), noise(rng, 16'000));
    persist(*h);
    free_least = std::min(free_least, volume.free_bytes());
    rest();
  }
  INFO("MiB free: " << free_before / mebibyte << " before, at least " << free_least / mebibyte << " meanwhile, "
                    << volume.free_bytes() / mebibyte << " in the end");
  CHECK(is_enough());
  CHECK(becomes_durable(*h));
  CHECK(h->range(everything()).count == keys - (keys + 9) / 10 + more);
  CHECK(free_least > 30 * mebibyte);
}

TEST_CASE("0004: a full volume refuses writes to the store, reads go on, and so do writes when there is room") {
  const SmallVolume volume(320);
  if (!volume.obstacle().empty()) {
    WARN("skipped: " << volume.obstacle());
    return;
  }
  auto h = open(volume);
  base::Rng rng(2);
  for (int i = 0; i < 100; ++i) h->put(key_of(i), noise(rng, 16'000));
  REQUIRE(becomes_durable(*h));
  const Index durable = h->store().durable_applied_index();

  const std::string foreign = fill_up(volume);
  // More than all write buffers and the overlay's usual limit take together.
  int keys = 100;
  for (; keys < 6000; ++keys) {
    h->put(key_of(keys), noise(rng, 16'000));
    persist(*h);
    if (keys % 100 == 0) h->store().flush_async();
  }
  h->store().flush();
  CHECK(h->store().persisted_index() < h->store().applied_index());
  CHECK(h->store().durable_applied_index() >= durable);
  CHECK(h->store().durable_applied_index() < h->store().applied_index());
  CHECK(h->range(everything()).count == keys);
  CHECK(h->get(key_of(5)).value.size() == 16'000);
  CHECK(h->get(key_of(keys - 1)).value.size() == 16'000);

  std::filesystem::remove(foreign);
  CHECK(becomes_durable(*h));
  CHECK(h->range(everything()).count == keys);
}

TEST_CASE("0004: a store that ends on a full volume opens with what was durable") {
  const SmallVolume volume(64);
  if (!volume.obstacle().empty()) {
    WARN("skipped: " << volume.obstacle());
    return;
  }
  auto h = open(volume);
  h->put("early", "v");
  REQUIRE(becomes_durable(*h));
  const Index durable = h->store().durable_applied_index();
  const std::string foreign = fill_up(volume);
  base::Rng rng(3);
  for (int i = 0; i < 1500; ++i) {
    h->put(key_of(i), noise(rng, 16'000));
    persist(*h);
  }
  h.reset();
  std::filesystem::remove(foreign);
  h = open(volume);
  CHECK(h->store().applied_index() >= durable);
  CHECK(h->get("early").value == "v");
}

TEST_CASE("0004: a bulk write that finds no room is made when there is some") {
  const SmallVolume volume(320);
  if (!volume.obstacle().empty()) {
    WARN("skipped: " << volume.obstacle());
    return;
  }
  auto h = open(volume);
  base::Rng rng(3);
  for (int i = 0; i < 10'000; ++i) (void)h->apply(put_of(key_of(i) + noise(rng, 200), ""));
  REQUIRE(becomes_durable(*h));
  const std::string foreign = fill_up(volume);
  h->erase(key_of(1), from_key_end);
  for (int i = 0; i < 25; ++i) {
    persist(*h);
    rest();
  }
  CHECK(h->store().persisted_index() < h->store().applied_index());
  CHECK(h->range(everything()).count == 1);
  std::filesystem::remove(foreign);
  REQUIRE(becomes_durable(*h));
  h.reset();
  CHECK(open(volume)->range(everything()).count == 1);
}
