#include "undo/bursts.hpp"

#include <algorithm>

#include "base/rng.hpp"
#include "catch.hpp"

namespace whitewater::undo {
namespace {

using namespace std::chrono_literals;

struct Traffic {
  explicit Traffic(bool is_timed) : has_times(is_timed) {}

  void change(Kind kind, std::chrono::milliseconds after, int keys = 1) {
    ++revision;
    now_ += after;
    for (; keys > 0; --keys) tally.add({revision, has_times ? std::optional(now_) : std::nullopt, kind, "key"});
  }
  // One change in `one_in` is a delete.
  void mix(int count, std::uint64_t one_in, std::chrono::milliseconds apart = 100ms) {
    for (; count > 0; --count) change(rng_.chance(1, one_in) ? Kind::deleted : Kind::changed, apart);
  }
  [[nodiscard]] std::vector<Stretch> bursts_of_deletes() const {
    std::vector<Stretch> bursts = tally.bursts();
    std::erase_if(bursts, [](const Stretch& burst) { return burst.kind != Kind::deleted; });
    return bursts;
  }

  Tally tally;
  kv::Revision revision = 1;
  bool has_times;

 private:
  backup::Time now_;
  base::Rng rng_{7};
};

}  // namespace

TEST_CASE("S148: a mistake stands out from the deletes that go on all day, and begins no later than it did") {
  Traffic traffic(GENERATE(false, true));
  traffic.mix(20'000, 20);
  CHECK(traffic.tally.bursts().empty());
  const kv::Revision first = traffic.revision + 1;
  traffic.change(Kind::deleted, 100ms);
  traffic.mix(400, 2, 5ms);
  traffic.mix(5000, 20);
  traffic.change(Kind::deleted, 100ms, 4812);
  const kv::Revision second = traffic.revision;
  traffic.mix(1000, 20);

  const std::vector<Stretch> bursts = traffic.bursts_of_deletes();
  REQUIRE(bursts.size() == 2);
  CHECK(bursts[0].first.revision <= first);
  CHECK(bursts[0].first.revision > first - 50);
  CHECK(bursts[0].count > 150);
  CHECK(bursts[1].first.revision <= second);
  CHECK(bursts[1].count - 4812 < 5);
}

TEST_CASE("S148: a burst includes its slow beginning") {
  Traffic traffic(false);
  for (int left = 10'000; left > 0; --left) traffic.change(Kind::changed, 0ms);
  const kv::Revision first = traffic.revision + 1;
  for (int i = 0; i < 60; ++i) traffic.change(i % 20 == 0 ? Kind::deleted : Kind::changed, 0ms);
  traffic.change(Kind::deleted, 0ms, 1000);
  const std::vector<Stretch> bursts = traffic.bursts_of_deletes();
  REQUIRE(bursts.size() == 1);
  CHECK(bursts[0].first.revision == first);
  CHECK(bursts[0].count == 1003);
}

TEST_CASE("even writes are no burst, and a burst keeps its thin end beside a larger one") {
  Traffic traffic(false);
  const auto delete_in_batches = [&](int batches) {
    for (; batches > 0; --batches) traffic.change(Kind::deleted, 0ms, 128);
    traffic.change(Kind::deleted, 0ms, 12);
  };
  delete_in_batches(50);
  CHECK(traffic.tally.bursts().empty());
  for (int left = 1000; left > 0; --left) traffic.change(Kind::changed, 0ms);
  delete_in_batches(60);
  const std::vector<Stretch> bursts = traffic.bursts_of_deletes();
  REQUIRE(bursts.size() == 2);
  CHECK(bursts[0].count == 50 * 128 + 12);
  CHECK(bursts[1].count == 60 * 128 + 12);
}

TEST_CASE("changes without a time are no burst beside those that have one") {
  Traffic traffic(true);
  traffic.mix(2000, 5);
  traffic.has_times = false;
  traffic.mix(500, 5);
  CHECK(traffic.tally.bursts().empty());
}

TEST_CASE("in a quiet cluster only the time tells a burst") {
  Traffic traffic(true);
  traffic.mix(50, 1, 1h);
  traffic.change(Kind::deleted, 1h);
  traffic.mix(299, 1, 10ms);
  traffic.mix(5, 1, 1h);
  const std::vector<Stretch> bursts = traffic.bursts_of_deletes();
  REQUIRE(bursts.size() == 1);
  CHECK(bursts[0].first.revision == 52);
  CHECK(bursts[0].count == 300);
  CHECK(bursts[0].last.elapsed_ms - bursts[0].first.elapsed_ms == 2990);
}

TEST_CASE("a long history is summed up exactly, and its burst is found") {
  Traffic traffic(false);
  traffic.mix(70'000, 1);
  traffic.change(Kind::deleted, 0ms, 500);
  const kv::Revision mistake = traffic.revision;
  traffic.mix(70'000, 1);
  REQUIRE(traffic.tally.totals().size() == 1);
  CHECK(traffic.tally.totals()[0].count == 140'500);
  const std::vector<Stretch> bursts = traffic.bursts_of_deletes();
  REQUIRE(bursts.size() == 1);
  CHECK(bursts[0].first.revision <= mistake);
  CHECK(bursts[0].first.revision > mistake - 10);
}

}  // namespace whitewater::undo
