// The digests by which members prove that they have applied the same.
#include "kv/applied_digests.hpp"

#include "base/rng.hpp"
#include "kv/snapshot.hpp"
#include "store_harness.hpp"

namespace whitewater::kv::test {
namespace {

ChangeAuth change_of(ChangeAuth::Kind kind, std::string user) {
  ChangeAuth change;
  change.kind = kind;
  change.user = std::move(user);
  return change;
}

Command random_command(base::Rng& rng, Revision current) {
  const auto number = [&] { return static_cast<LeaseId>(rng.in_range(1, 9)); };
  const auto key = [&] { return "k" + std::to_string(rng.in_range(10, 60)); };
  PutRequest put = put_of(key(), std::string(rng.in_range(0, 40), 'v'));
  switch (rng.in_range(0, 11)) {
    case 0:
      return delete_of(key(), key());
    case 1:
      return CompactionRequest{.revision = current - number(), .physical = false};
    case 2:
      return GrantLease{.id = number(), .ttl_seconds = number()};
    case 3:
      return RevokeLease{.id = number()};
    case 4:
      return MarkLeases{{number(), number()}};
    case 5:
      return RenewLeases{{number(), number()}};
    case 6:
      return change_of(rng.chance(1, 2) ? ChangeAuth::Kind::add_user : ChangeAuth::Kind::delete_user, key());
    case 7:
      put.lease = number();
      return put;
    default:
      return put;
  }
}

std::uint64_t all_of(StoreHarness& h) {
  return h.store().digests().between(h.store().digests().first(), h.store().applied_index()).value();
}

TEST_CASE("digests do not depend on slices, physical compaction, restarts or snapshots") {
  base::Rng rng(44);
  StoreHarness steady;
  const auto disk = std::make_shared<MemoryDisk>();
  auto restless = std::make_unique<Store>(std::make_unique<MemoryBackend>(disk));
  for (Index index(1); index <= Index(2000); index = index.next()) {
    const Command command =
        index == Index(1) ? RaiseLevel{level_max} : random_command(rng, restless->current_revision());
    steady.apply(command);
    for (bool is_applied = false; !is_applied;) {
      WorkBudget budget(1);
      is_applied = restless->apply_some(index, encode_command(command), budget).has_value();
    }
    restless->persist_upto(index);
    restless->compact_step(3);
    if (rng.chance(1, 50)) {
      restless->flush();
      restless = std::make_unique<Store>(std::make_unique<MemoryBackend>(disk));
    }
    const Index after(rng.in_range(restless->digests().first().value, index.value));
    REQUIRE(restless->digests().between(after, index).value() ==
            steady.store().digests().between(after, index).value());
  }
  const auto remains = remains_of(restless->open_view());
  SnapshotWriter writer(std::make_unique<MemoryBackend>(), {remains->meta()});
  REQUIRE(writer.add_records(remains->read({}, end_of_records, 1UL << 20).records));
  REQUIRE(writer.begin_finish());
  CHECK(writer.take_store()->digests().between(Index(2000), Index(2000)).value() ==
        steady.store().digests().between(Index(2000), Index(2000)).value());
}

TEST_CASE("digests differ where entries did something else, and agree again behind them") {
  StoreHarness a;
  StoreHarness b;
  for (StoreHarness* h : {&a, &b}) {
    h->put("x", "1");
    h->put("y", "1");
  }
  REQUIRE(all_of(a) == all_of(b));
  SECTION("a value") {
    a.put("k", "one");
    b.put("k", "two");
  }
  SECTION("a deleted key") {
    a.erase("x");
    b.erase("y");
  }
  CHECK(all_of(a) != all_of(b));
  a.put("z", "1");
  b.put("z", "1");
  CHECK(all_of(a) != all_of(b));
  CHECK(a.store().digests().between(Index(3), Index(4)) == b.store().digests().between(Index(3), Index(4)));
}

TEST_CASE("each part of the state beside the keys shows in the digest of a store that has just opened") {
  const auto disk = std::make_shared<MemoryDisk>();
  StoreHarness h(std::make_unique<MemoryBackend>(disk));
  h.apply(RaiseLevel{level_max});
  h.apply(GrantLease{.id = 7, .ttl_seconds = 60});
  h.apply(change_of(ChangeAuth::Kind::add_user, "ann"));
  h.put("k", "v");
  h.compact_physically();
  h.store().flush();
  const auto digest = [&] {
    StoreHarness opened(std::make_unique<MemoryBackend>(disk));
    return all_of(opened);
  };
  const std::uint64_t right = digest();
  SECTION("a lease") { disk->records.at({1, record_sub_lease}) = encode_record(Lease{.id = 7, .ttl_seconds = 61}); }
  SECTION("a user") { disk->records.at({1, record_sub_lease + 1}) = encode_auth_record(User{"bob"}); }
  SECTION("the revision") { ++disk->meta.current; }
  SECTION("the compaction") { disk->meta.compacted = 1; }
  SECTION("the closure") { disk->meta.are_peers_closed = true; }
  SECTION("the configuration") { disk->meta.configuration = base::SharedBytes(std::string("other")); }
  CHECK(digest() != right);
}

TEST_CASE("the first point, the newest 4,096 entries and the newest 4,096 multiples of 256 are kept") {
  AppliedDigests digests(Index(1000), 0);
  const auto has = [&](std::uint64_t index) { return digests.between(Index(index), Index(index)).has_value(); };
  for (std::uint64_t index = 1001; index < 1024; ++index) digests.on_applied(Index(index), 0, index);
  CHECK(digests.lasting() == Index(1000));
  CHECK_FALSE(has(768));
  CHECK_FALSE(has(1024));
  const std::uint64_t last = 5000 * 256 + 7;
  for (std::uint64_t index = 1024; index <= last; ++index) digests.on_applied(Index(index), 0, index);
  CHECK(digests.lasting() == Index(5000 * 256));
  for (const std::uint64_t kept : {last, last - 4095, std::uint64_t{905 * 256}}) {
    CHECK(digests.between(Index(kept), Index(kept)) == kept);
  }
  CHECK(has(1000));
  for (const std::uint64_t gone : {last + 1, last - 4096, std::uint64_t{904 * 256}}) CHECK_FALSE(has(gone));
  CHECK_FALSE(digests.between(Index(last), Index(last - 1)));
}

TEST_CASE("the digest of a history is the one that other versions compute") {
  StoreHarness h;
  h.apply(RaiseLevel{level_users});
  h.store().set_configuration(Index(2), "members");
  h.apply(GrantLease{.id = 7, .ttl_seconds = 60});
  h.apply(MarkLeases{{7}});
  h.apply(change_of(ChangeAuth::Kind::add_user, "ann"));
  h.put("key", "a value of some length");
  h.erase("key");
  h.compact(2);
  CHECK(all_of(h) == 0x4262ea36a1e11c66ULL);
}

}  // namespace
}  // namespace whitewater::kv::test
