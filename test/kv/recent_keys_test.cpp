#include "kv/recent_keys.hpp"

#include "store_harness.hpp"

namespace whitewater::kv::test {
namespace {

TEST_CASE("0019: recent keys are found by their hashes, never under another key, and within a bounded table") {
  const std::size_t count = GENERATE(1, 1000, 300'000);
  std::vector<std::unique_ptr<IndexEntry, void (*)(IndexEntry*)>> entries;
  RecentKeys recent;
  for (std::size_t i = 0; i < count; ++i) {
    entries.emplace_back(IndexEntry::make("/registry/leases/node-" + std::to_string(i)), IndexEntry::destroy);
    recent.add(entries.back().get(), count);
  }
  std::size_t found = 0;
  std::size_t wrong = 0;
  for (const auto& entry : entries) {
    const IndexEntry* known = recent.find(entry->key());
    found += known == entry.get() ? 1 : 0;
    wrong += known != nullptr && known != entry.get() ? 1 : 0;
    wrong += recent.find(std::string(entry->key()) + "?") != nullptr ? 1 : 0;
  }
  CHECK(wrong == 0);
  CHECK(found == recent.count());
  CHECK(found >= std::min<std::size_t>(count * 9 / 10, 200'000));
  CHECK(found * sizeof(void*) <= RecentKeys::bytes_max);
  for (const auto& entry : entries) recent.forget(*entry);
  CHECK(recent.count() == 0);
}

TEST_CASE("0019: a recent key that is deleted, compacted away and created again is counted right") {
  StoreHarness h;
  for (int round = 0; round < 4; ++round) {
    for (int i = 0; i < 300; ++i) h.put("k" + std::to_string(i % 100), "v");
    CHECK(h.get("k7").version == 3);
    CHECK(h.range(everything()).count == 100);
    h.erase("k", "l");
    CHECK(h.range(range_of("k7")).count == 0);
    if (round % 2 == 1) {
      h.compact(h.store().current_revision());
      h.compact_physically();
    }
    h.store().check_invariants();
  }
}

TEST_CASE("0019: the first key of a command is found without decoding it, and any bytes may be prefetched") {
  TxnRequest update;
  update.compare.push_back(compare_of("compared", CompareTarget::mod, CompareResult::equal, 5));
  const std::string encoded = encode_command(update, {.user = "alice"});
  CHECK(first_key_of(encoded) == "compared");
  CHECK(first_key_of(encode_command(put_of("put", "value"))) == "put");
  CHECK(first_key_of(encode_command(TxnRequest())).empty());
  CHECK(first_key_of(encode_command(delete_of("deleted"))).empty());

  StoreHarness h;
  for (int i = 0; i < 3; ++i) h.put("compared", "v");
  const auto hash = h.store().hash();
  for (std::size_t size = 0; size <= encoded.size(); ++size) {
    h.store().prefetch_commands(std::vector(prefetched_max, std::string_view(encoded).substr(0, size)));
  }
  h.store().prefetch_pairs(std::vector<std::string_view>{"compared", "", "unknown"});
  CHECK(h.store().hash() == hash);
}

}  // namespace
}  // namespace whitewater::kv::test
