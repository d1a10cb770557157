// What the hub tells its followers, and what it keeps for them.
#include "watch/hub.hpp"

#include <ranges>
#include <thread>

#include "kv/store_harness.hpp"
#include "watch/client_watches.hpp"

namespace whitewater::watch {
namespace {

struct Told final : Follower {
  void on_change(kv::Revision revision) override { revisions.push_back(revision); }
  std::vector<kv::Revision> revisions;
};

const kv::KeyRange key_a("a", "");

void advance(Hub& hub, const kv::Store& store) {
  hub.on_revision(store.current_revision());
  while (hub.has_news()) hub.advance(store);
}

TEST_CASE("the hub has nothing to do while nobody follows, and begins with the present revision") {
  kv::test::StoreHarness harness;
  Hub hub({});
  harness.put("a", "1");
  hub.on_revision(2);
  CHECK_FALSE(hub.has_news());
  hub.catch_up(harness.store());
  CHECK(hub.revision() == 2);
  Told told;
  hub.follow(key_a, &told);
  harness.put("b", "1");
  harness.put("a", "2");
  advance(hub, harness.store());
  CHECK(told.revisions == std::vector<kv::Revision>{4});
  hub.unfollow(key_a, &told);
  harness.put("a", "3");
  hub.on_revision(5);
  CHECK_FALSE(hub.has_news());
  CHECK(told.revisions.size() == 1);
}

TEST_CASE("recent changes are shared, and older ones come from the store") {
  kv::test::StoreHarness harness;
  Hub hub({.recent_bytes_max = 1000});
  Told told;
  hub.follow(key_a, &told);
  for (int i = 0; i < 100; ++i) harness.put("a", std::to_string(i));
  advance(hub, harness.store());
  const auto change_at = [&](kv::Revision revision) {
    auto read = hub.read(harness.store(), revision);
    auto& piece = std::get<std::optional<Piece>>(read);
    REQUIRE(piece);
    CHECK(piece->upto == 101);
    REQUIRE(piece->changes.front()->kv.mod_revision == revision);
    return piece->changes.front();
  };
  CHECK(change_at(101) == change_at(101));
  CHECK(change_at(101).use_count() == 2);
  CHECK(change_at(2).use_count() == 1);
  CHECK(change_at(2) == change_at(2));
  CHECK(hub.pool().lent_bytes() == 0);
}

TEST_CASE("followers are told of a gap in the history, which they find when they read") {
  kv::test::StoreHarness harness;
  Hub hub({});
  Told told;
  hub.follow(key_a, &told);
  kv::test::StoreHarness other;
  for (int i = 0; i < 10; ++i) other.put("b", "1");
  other.compact(8);
  other.compact_physically();
  advance(hub, other.store());
  CHECK(hub.revision() == 11);
  REQUIRE(told.revisions == std::vector<kv::Revision>{1});
  CHECK(std::get<kv::ErrorCode>(hub.read(other.store(), 1)) == kv::ErrorCode::compacted);
}

TEST_CASE("S81: a long revision is one message for each watch, and only a few slices of it are in memory") {
  kv::test::StoreHarness harness;
  constexpr std::size_t key_count = 5000;
  // Keys that differ only behind what the bounds of a slice keep, and keys that differ before.
  const auto key_of = [](std::size_t i) { return std::string(i % 2 == 0 ? 1 : 300, 'k') + std::to_string(i); };
  for (std::size_t i = 0; i < key_count; ++i) harness.put(key_of(i), std::string(1000, 'v'));
  Hub hub({.piece = {.changes = 50}});
  ClientWatches watches(hub, {.part_bytes = 20'000}, [] {});
  watches.on_request(harness.store(), api::WatchCreateRequest{.key = "k", .range_end = "l", .prev_kv = true});
  for (const std::string& key : {key_of(2000), key_of(2001), std::string("other")}) {
    watches.on_request(harness.store(), api::WatchCreateRequest{.key = key});
  }
  harness.erase("k", "l");
  advance(hub, harness.store());
  std::vector<std::size_t> events(4);
  std::size_t messages = 0;
  std::size_t peak_bytes = 0;
  for (int step = 0; step < 10'000 && watches.has_work(); ++step) {
    const auto outgoing = watches.take(harness.store());
    peak_bytes = std::max(peak_bytes, hub.pool().lent_bytes() + hub.recent_bytes());
    if (!outgoing || outgoing->response.is_created) continue;
    events.at(static_cast<std::size_t>(outgoing->response.watch_id)) += outgoing->response.events.size();
    CHECK(outgoing->response.events.size() <= 20);  // part_bytes of previous values
    messages += outgoing->response.is_continuation ? 0 : 1;
  }
  CHECK(events == std::vector<std::size_t>{key_count, 1, 1, 0});
  CHECK(messages == 3);
  CHECK(peak_bytes < 300'000);
  watches.on_written();
  CHECK(hub.pool().lent_bytes() == 0);
}

TEST_CASE("0019: watchers that take their turns one after the other read a previous value once") {
  kv::test::StoreHarness harness;
  Hub hub({});
  Told told;
  harness.put("a", "1");
  hub.catch_up(harness.store());
  hub.follow(key_a, &told);
  harness.put("a", "2");
  advance(hub, harness.store());
  const std::size_t recent_before = hub.recent_bytes();
  const auto reads_before = harness.store().counters().ranges;
  for (int watcher = 0; watcher < 3; ++watcher) {
    const Piece piece = *std::get<std::optional<Piece>>(hub.read(harness.store(), 3));
    CHECK(hub.pool().previous_of(harness.store(), *piece.changes.at(0))->kv.value == "1");
  }
  CHECK(harness.store().counters().ranges == reads_before + 1);
  CHECK(hub.pool().lent_bytes() == 0);
  CHECK(hub.recent_bytes() == 2 * recent_before);
  hub.unfollow(key_a, &told);
  CHECK(hub.recent_bytes() == 0);
}

TEST_CASE("another thread may free an event while the pool looks for it") {
  kv::test::StoreHarness harness;
  for (int i = 0; i < 200; ++i) harness.put("a", std::to_string(i));
  Hub hub({});
  hub.catch_up(harness.store());
  const auto read = [&] { return std::get<std::optional<Piece>>(hub.read(harness.store(), 2)).value().changes; };
  for (int round = 0; round < 300; ++round) {
    std::thread other([events = read()]() mutable { events.clear(); });
    const Events again = read();
    other.join();
    REQUIRE(again.size() == 200);
    REQUIRE(again.back()->kv.value == "199");
  }
  CHECK(hub.pool().lent_bytes() == 0);
}

TEST_CASE("S81: many watches of one stream do not each hold a list of a revision's events") {
  kv::test::StoreHarness harness;
  for (int i = 0; i < 500; ++i) harness.put("k" + std::to_string(i), "v");
  Hub hub({});
  ClientWatches watches(hub, {}, [] {});
  for (int i = 0; i < 500; ++i)
    watches.on_request(harness.store(), api::WatchCreateRequest{.key = "k", .range_end = "l"});
  harness.erase("k", "l");
  advance(hub, harness.store());
  for (int step = 0; step < 10'000 && watches.has_work(); ++step) {
    (void)watches.take(harness.store());
    REQUIRE(hub.pool().lent_bytes() < 300'000);
  }
  CHECK(hub.counts().events == 250'000);
}

TEST_CASE("S139: new watches from an old revision hold back neither an older watch nor each other") {
  kv::test::StoreHarness harness;
  constexpr int pieces = 100;
  for (int i = 0; i < 10 * pieces; ++i) harness.put("k" + std::to_string(i), "v");
  Hub hub({.piece = {.changes = 10}});
  ClientWatches watches(hub, {}, [] {});
  watches.on_request(harness.store(), api::WatchCreateRequest{.key = "k", .range_end = "l", .start_revision = 2});
  std::map<std::int64_t, std::size_t> events;
  const auto take_a_piece = [&] {
    do {
      if (const auto outgoing = watches.take(harness.store()))
        events[outgoing->response.watch_id] += outgoing->response.events.size();
    } while (watches.waiting_count() > 0);
  };
  for (int turn = 0; turn < 2 * pieces; ++turn) {
    take_a_piece();
    take_a_piece();
    watches.on_request(harness.store(), api::WatchCreateRequest{.key = "k0", .start_revision = 2});
  }
  CHECK(events[0] == 10 * pieces);
  CHECK(events[1] == 1);
  for (int turn = 0; turn < 10 * pieces && watches.has_work(); ++turn) take_a_piece();
  CHECK(hub.counts().behind == 0);
  CHECK(std::ranges::count(events | std::views::values, 1U) == 2 * pieces);
}

TEST_CASE("S54: a watch that comes while a piece is looked at gets all of that piece") {
  kv::test::StoreHarness harness;
  constexpr std::size_t changes = 30;
  for (std::size_t i = 0; i < changes; ++i) harness.put("k", "v");
  Hub hub({.piece = {.changes = 10}});
  ClientWatches watches(hub, {.changes_per_turn = 3}, [] {});
  std::map<std::int64_t, std::size_t> events;
  const auto take = [&](int turns) {
    for (int turn = 0; turn < turns; ++turn) {
      if (const auto outgoing = watches.take(harness.store()))
        events[outgoing->response.watch_id] += outgoing->response.events.size();
    }
  };
  const api::WatchCreateRequest from_the_start{.key = "k", .start_revision = 2};
  watches.on_request(harness.store(), from_the_start);
  take(GENERATE(range(0, 8)));
  watches.on_request(harness.store(), from_the_start);
  take(100);
  CHECK(events[0] == changes);
  CHECK(events[1] == changes);
}

}  // namespace
}  // namespace whitewater::watch
