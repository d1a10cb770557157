// How the source's keys reach the standby: by a snapshot, and by a watch.
#include "standby/pair.hpp"

namespace whitewater::standby::test {
namespace {

using backup::test::keys_at;

std::string loss_of(const boost::system::result<Commands, Loss>& result) { return result ? "" : result.error().reason; }

TEST_CASE("a load brings the source's history, also into a store that is behind a compaction or half loaded") {
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    CAPTURE(seed);
    backup::test::RandomStore source(seed);
    Standby standby;
    for (int round = 0; round < 4; ++round) {
      for (int i = 0; i < 60; ++i) source.change();
      Commands steps = commands_of(standby.plan(source.store));
      const bool is_cut = round < 3 && source.rng.chance(1, 2);
      if (is_cut) steps.resize(source.rng.in_range(0, steps.size() - 1));
      standby.apply(steps);
      standby.restart();
      if (is_cut) continue;
      REQUIRE(standby.store().current_revision() == source.store.current_revision());
      REQUIRE(standby.store().compact_revision() == source.store.compact_revision());
      for (kv::Revision at = 1; at <= source.store.current_revision(); ++at)
        REQUIRE(keys_at(standby.store(), at) == keys_at(source.store, at));
      CHECK(standby.store().auth().users().size() == source.store.auth().users().size());
      CHECK(standby.store().auth().is_enabled() == source.store.auth().is_enabled());
    }
  }
}

TEST_CASE("a key whose deletion the source has compacted away is deleted by the next load") {
  Pair pair;
  pair.source.erase("a");
  pair.source.put("c", "3");
  pair.source.put("c", "4");
  pair.source.compact(6);
  pair.source.compact_physically();
  pair.standby.load(pair.source.store());
  pair.check_same_keys();
}

TEST_CASE("S113: a snapshot of another history is refused before the first step") {
  Pair pair;
  kv::test::StoreHarness restored;
  restored.put("a", "1");
  const auto verdict = [&] { return pair.standby.plan(restored.store()); };
  REQUIRE(verdict().error().kind == Failure::Kind::restored);
  SECTION("with another value") { restored.put("b", "other"); }
  SECTION("with another key") { restored.put("c", "2"); }
  SECTION("without a key, and with no compaction that could hide its deletion") { restored.erase("a"); }
  restored.put("later", "v");
  REQUIRE(!verdict());
  CHECK(verdict().error().kind == Failure::Kind::restored);
}

TEST_CASE("each revision of the watch is one entry, also across fragments") {
  Pair pair;
  pair.source.put("c", "3");
  pair.source.erase("a", "z");
  FollowFsm follow(pair.standby.store());
  CHECK(follow.watch_from() == 3);
  std::vector<kv::Change> changes = pair.changes(3, 5);
  const kv::Change last = changes.back();
  changes.pop_back();
  for (const auto& [part, is_fragment] : {std::pair(changes, true), std::pair(std::vector{last}, false)}) {
    const Commands commands = commands_of(follow.on_changes(pair.standby.store(), part, is_fragment));
    CHECK(commands.size() == 1);
    pair.standby.apply(commands);
  }
  CHECK(pair.standby.store().current_revision() == 5);
  pair.check_same_keys();
}

TEST_CASE("S113: a gap, a repeated revision and another change at the first revision are losses") {
  Pair pair;
  pair.source.put("c", "3");
  pair.source.put("d", "4");
  const kv::Store& store = pair.standby.store();
  CHECK(loss_of(FollowFsm(store).on_changes(store, pair.changes(5, 5), false)) ==
        "the source's watch has a gap: revision 5 came after 3");
  FollowFsm repeated(store);
  CHECK(loss_of(repeated.on_changes(store, pair.changes(3, 4), false)).empty());
  CHECK(!loss_of(repeated.on_changes(store, pair.changes(4, 4), false)).empty());
  std::vector<kv::Change> other = pair.changes(3, 4);
  other.front().kv.value = "other";
  CHECK(loss_of(FollowFsm(store).on_changes(store, other, false)) ==
        "the source shows other changes at revision 3 than the standby has");
}

TEST_CASE("a key may come before its lease is known") {
  Pair pair;
  pair.source.apply(kv::GrantLease{7, 10});
  pair.source.apply(kv::PutRequest{"held", "v", 7});
  kv::Store& store = pair.standby.store();
  pair.standby.apply(commands_of(FollowFsm(store).on_changes(store, pair.changes(4, 4), false)));
  CHECK(kv::lacks_ttl(store.leases().find(7)->lease));
  pair.check_same_keys();
}

TEST_CASE("a revision that deletes a key and puts it again is followed, also by a watch that begins with it") {
  Pair pair;
  kv::TxnRequest both;
  both.success = {{kv::DeleteRangeRequest{"a", std::string(1, '\0')}}, {kv::test::put_of("a", "again")}};
  pair.source.txn(both);
  kv::Store& store = pair.standby.store();
  for (int watches = 0; watches < 2; ++watches)
    pair.standby.apply(commands_of(FollowFsm(store).on_changes(store, pair.changes(4, 4), false)));
  CHECK(store.current_revision() == 4);
  pair.check_same_keys();
}

TEST_CASE("the load of a large deletion begins before its last part has come") {
  Pair pair;
  for (int i = 0; i < 5000; ++i) pair.source.put("k" + std::to_string(i), "v");
  pair.standby.load(pair.source.store());
  pair.source.erase("k", "l");
  kv::Store& store = pair.standby.store();
  const kv::Revision revision = store.current_revision() + 1;
  const std::vector<kv::Change> all = pair.changes(revision, revision);
  FollowFsm follow(store, 1000);
  pair.standby.apply(commands_of(follow.on_changes(store, {all.begin(), all.begin() + 4500}, true)));
  CHECK((store.standby().is_loading && store.position() == kv::RecordId{revision, 4095}));
  pair.standby.apply(commands_of(follow.on_changes(store, {all.begin() + 4500, all.end()}, false)));
  pair.check_same_keys();
  CHECK(commands_of(FollowFsm(store, 1000).on_changes(store, all, false)).empty());
}

TEST_CASE("a revision that is too large for an entry is loaded in parts, and a restart may come after any of them") {
  const std::size_t parts_before = GENERATE(1U, 2U, 3U);
  Pair pair;
  kv::TxnRequest large;
  for (const char* key : {"x", "y", "z"}) large.success.push_back({kv::test::put_of(key, std::string(600'000, 'v'))});
  pair.source.txn(large);
  Commands parts =
      commands_of(FollowFsm(pair.standby.store(), 1000).on_changes(pair.standby.store(), pair.changes(4, 4), false));
  REQUIRE(parts.size() > parts_before);
  parts.resize(parts_before);
  pair.standby.apply(parts);
  pair.standby.restart();
  CHECK(pair.standby.store().standby().is_loading);
  pair.source.put("later", "v");
  pair.standby.load(pair.source.store());
  CHECK(keys_at(pair.standby.store(), 4) == keys_at(pair.source.store(), 4));
  pair.check_same_keys();
}

}  // namespace
}  // namespace whitewater::standby::test
