// `whitewater standby verify`, page by page.
#include "standby/comparison.hpp"

#include "catch.hpp"
#include "kv/store_harness.hpp"

namespace whitewater::standby {
namespace {

using kv::test::StoreHarness;

status::ComparedPage compare_all(StoreHarness& own, StoreHarness& source) {
  status::ComparedPage all;
  for (int pages = 0; pages == 0 || !all.next_key.empty(); ++pages) {
    REQUIRE(pages < 100);
    const auto mine = std::get<OwnPage>(read_own_page(own.store(), own.store().current_revision(), all.next_key));
    const status::ComparedPage page = compare_page(mine, source.range(mine.request));
    all.next_key = page.next_key;
    all.keys += page.keys;
    all.difference_count += page.difference_count;
    all.differences.insert(all.differences.end(), page.differences.begin(), page.differences.end());
  }
  return all;
}

// In one revision.
void put_keys(StoreHarness& store, const std::string& prefix, int count) {
  kv::TxnRequest puts;
  for (int i = 0; i < count; ++i) puts.success.push_back({kv::test::put_of(prefix + std::to_string(1000 + i), "v")});
  store.txn(puts);
}

TEST_CASE("a comparison sees each key once, and names what differs at any place") {
  StoreHarness own;
  StoreHarness source;
  for (StoreHarness* store : {&own, &source}) put_keys(*store, "k", 1200);
  CHECK(compare_all(own, source).keys == 1200);
  CHECK(compare_all(own, source).difference_count == 0);

  own.put("k1499", "here");
  source.put("k1499", "there");
  own.put("k1500+", "v");
  source.put("z\x1b", "v");
  CHECK(compare_all(own, source).differences == std::vector<std::string>{R"("k1499": the values differ)",
                                                                         R"("k1500+": only here)",
                                                                         R"("z\x1b": only at the source)"});

  own.put("a", "v");
  put_keys(source, "k1200-", 100);
  const status::ComparedPage all = compare_all(own, source);
  CHECK(all.keys == 1202);
  CHECK(all.difference_count == 104);
}

}  // namespace
}  // namespace whitewater::standby
