// Limits by prefix as the store applies them.
#include "base/rng.hpp"
#include "catch.hpp"
#include "kv/quota_table.hpp"
#include "kv/snapshot.hpp"
#include "kv/store_harness.hpp"

namespace whitewater::kv::test {
namespace {

using Measure = OverQuota::Measure;
constexpr std::uint64_t any = Quota::no_limit;

struct Limited {
  std::shared_ptr<MemoryDisk> disk = std::make_shared<MemoryDisk>();
  StoreHarness h{std::make_unique<MemoryBackend>(disk)};

  Limited() { h.apply(RaiseLevel{level_quotas}); }
  void set(Quota quota) { h.ok<Done>(ChangeQuota{std::move(quota)}); }
  [[nodiscard]] KeyUsage used(std::string_view prefix) { return h.store().quotas().find(prefix)->used; }
  // A refusal must leave the store as it was.
  std::optional<OverQuota> refusal(const Command& command) {
    const auto before = h.store().hash();
    const CommandResponse response = h.apply(command);
    h.store().check_invariants();
    REQUIRE(!std::holds_alternative<ErrorCode>(response));
    if (!std::holds_alternative<OverQuota>(response)) return std::nullopt;
    CHECK(h.store().hash() == before);
    return std::get<OverQuota>(response);
  }
};

TxnRequest txn_of(std::vector<RequestOp> operations) { return {{}, std::move(operations), {}}; }

TEST_CASE("S104: beyond a quota only the writes that add are refused") {
  Limited s;
  s.h.put("a/1", "12345");
  s.h.put("a/2", "12345");
  s.h.put("a/3", "12345");
  s.set({"a/", 2, 20});
  CHECK(s.used("a/") == KeyUsage{3, 24});
  CHECK(s.refusal(put_of("a/4", "")) == OverQuota{"a/", Measure::keys, 2});
  CHECK(s.refusal(put_of("a/1", "123456")) == OverQuota{"a/", Measure::bytes, 20});
  CHECK(!s.refusal(put_of("a/1", "54321")));
  CHECK(!s.refusal(PutRequest{.key = "a/1", .value = "", .ignore_value = true}));
  CHECK(!s.refusal(put_of("a", "outside")));
  CHECK(!s.refusal(put_of("a0", "outside")));
  CHECK(!s.refusal(delete_of("a/2", "a0")));
  CHECK(!s.refusal(put_of("a/4", "123456789")));
  CHECK(s.used("a/") == KeyUsage{2, 20});
  CHECK(s.h.store().counters().quota_refusals == 2);
}

TEST_CASE("S104: a transaction is judged by the sum of the branch that runs") {
  Limited s;
  s.set({"a/", 2, any});
  s.h.put("a/1", "");
  CHECK(s.refusal(txn_of({{put_of("b", "")}, {put_of("a/2", "")}, {txn_of({{put_of("a/3", "")}})}})));
  CHECK(!s.refusal(TxnRequest{{}, {}, {{put_of("a/2", "")}, {put_of("a/3", "")}}}));
  CHECK(!s.refusal(txn_of({{put_of("a/2", "")}, {put_of("a/3", "")}, {delete_of("a/1")}})));
  // A key in two deleted ranges makes room once.
  CHECK(s.refusal(txn_of({{put_of("a/4", "")}, {put_of("a/5", "")}, {delete_of("a/2")}, {delete_of("a/1", "a/3")}})));
}

TEST_CASE("a write must fit every quota of its key, but for those that only warn") {
  Limited s;
  s.set({"a/", 3, any});
  s.set({"a/b/", 1, any, true});
  s.set({"a/b/c/", 1, any});
  s.set({"a/bb", 0, any});
  CHECK(!s.refusal(put_of("a/b/1", "")));
  CHECK(!s.refusal(put_of("a/b/c/1", "")));
  CHECK(s.refusal(put_of("a/b/c/2", ""))->prefix == "a/b/c/");
  CHECK(!s.refusal(put_of("a/c", "")));
  CHECK(s.refusal(put_of("a/b/d", ""))->prefix == "a/");
  CHECK(s.used("a/b/").keys == 2);
  s.h.ok<Done>(ChangeQuota{{"a/"}, true});
  CHECK(!s.refusal(put_of("a/b/d", "")));
  CHECK(s.h.error(ChangeQuota{{"a/"}, true}) == ErrorCode::quota_not_found);
}

TEST_CASE("the keys of a lease that ends make room") {
  Limited s;
  s.set({"a/", 1, any});
  s.h.apply(GrantLease{1, 10});
  CHECK(!s.refusal(PutRequest{"a/1", "", 1}));
  CHECK(s.refusal(put_of("a/2", "")));
  s.h.apply(RevokeLease{1, 0});
  CHECK(!s.refusal(put_of("a/2", "")));
}

TEST_CASE("quotas need their level, and are bounded in number") {
  StoreHarness earlier;
  earlier.apply(RaiseLevel{level_large_entries});
  CHECK(earlier.error(ChangeQuota{{"a/", 1}}) == ErrorCode::malformed_command);
  CHECK(encode_command(RaiseLevel{level_large_entries})[0] == 4);
  CHECK(encode_command(RaiseLevel{level_quotas})[0] == 5);
  Limited s;
  for (std::size_t i = 0; i < Quota::count_max; ++i) s.set({std::to_string(i), 1});
  CHECK(s.h.error(ChangeQuota{{"more", 1}}) == ErrorCode::too_many_quotas);
  s.set({"0", 2});
}

TEST_CASE("S104: members decide alike, whether they apply in slices, have restarted or have got a snapshot") {
  base::Rng rng(1);
  const auto key = [&] {
    return std::string("ab/cd").substr(0, rng.in_range(1, 5)) + std::to_string(rng.in_range(0, 5));
  };
  const auto operation = [&]() -> RequestOp {
    if (rng.chance(3, 4)) return {put_of(key(), std::string(rng.in_range(0, 9), 'v'))};
    return {delete_of(key(), rng.chance(1, 3) ? key() : "")};
  };
  Limited steady;
  Limited other;
  for (int step = 1; step <= 3000; ++step) {
    Command command = txn_of({operation(), operation(), operation()});
    if (step % 20 == 1) {
      command =
          ChangeQuota{{std::string("ab/cd").substr(0, rng.in_range(1, 5)), rng.in_range(0, 20), rng.in_range(0, 200)},
                      rng.chance(1, 3)};
    }
    if (step % 50 == 0) command = CompactionRequest{steady.h.store().current_revision()};
    const CommandResponse expected = steady.h.apply(command);
    std::optional<Applied> applied;
    const std::string bytes = encode_command(command);
    for (const Index index = other.h.store().applied_index().next(); !applied;) {
      WorkBudget budget(1);
      applied = other.h.store().apply_some(index, bytes, budget);
    }
    if (!applied->unread) REQUIRE(applied->response.index() == expected.index());
    applied.reset();
    REQUIRE(other.h.store().hash() == steady.h.store().hash());
    if (step % 100 != 0) continue;
    other.h.compact_physically();
    if (step % 300 == 0) {
      steady.h.store().persist_upto(steady.h.store().applied_index());
      const auto reader = steady.h.store().open_snapshot();
      other.disk = std::make_shared<MemoryDisk>();
      SnapshotWriter writer(std::make_unique<MemoryBackend>(other.disk), reader->header());
      while (const auto chunk = reader->next_chunk(4096)) REQUIRE(writer.add_chunk(chunk->bytes));
      REQUIRE(writer.begin_finish(*reader->total()));
      writer.take_store()->flush();
    } else {
      other.h.store().flush();
      if (step % 200 == 0) REQUIRE(other.h.store().begin_image());
      for (int i = 0; i < 100; ++i) other.h.store().image_step(1000);
    }
    other.h = StoreHarness(std::make_unique<MemoryBackend>(other.disk));
    other.h.store().check_invariants();
    REQUIRE(other.h.store().quotas().all().size() == steady.h.store().quotas().all().size());
  }
  CHECK(steady.h.store().counters().quota_refusals > 300);
  CHECK(steady.h.store().counters().quota_refusals < 2700);
}

}  // namespace
}  // namespace whitewater::kv::test
