// The store's rules for a standby, and for a fenced source.
#include "kv/snapshot.hpp"
#include "standby/forwarding.hpp"
#include "standby/pair.hpp"

namespace whitewater::standby::test {
namespace {

using kv::ErrorCode;
using enum kv::StandbyPhase;

const std::string own_put = kv::encode_command(kv::test::put_of("own", "v"));

TEST_CASE("S109: a standby takes no write of its own before the switch, which needs the source's last revision") {
  Pair pair;
  Standby& standby = pair.standby;
  CHECK(standby.refusal_of_step(kv::ChangePhase{promoted, 3}) == ErrorCode::out_of_step);
  for (const kv::StandbyPhase phase : {holding, undoing, following, holding, fenced}) {
    standby.take(kv::ChangePhase{phase});
    standby.restart();
    CHECK(standby.refusal(own_put) == ErrorCode::standby);
    CHECK(standby.refusal(kv::encode_command(kv::GrantLease{7, 10})) == ErrorCode::standby);
    CHECK(standby.refusal(kv::encode_command(kv::CompactionRequest{2})) == ErrorCode::standby);
  }
  CHECK(standby.store().standby().attempts == 2);
  CHECK(standby.refusal_of_step(kv::ChangePhase{promoted, 4}) == ErrorCode::out_of_step);
  standby.take(kv::ChangePhase{promoted, 3});
  CHECK(!standby.refusal(own_put));
  CHECK(standby.store().current_revision() == 4);
  CHECK(standby.refusal_of_step(kv::MirrorRevision{5, {{false, {"late", 5, 5, 1, "v"}}}}) == ErrorCode::out_of_step);
  CHECK(standby.refusal_of_step(kv::ChangePhase{undoing}) == ErrorCode::out_of_step);
}

TEST_CASE("the kind of a promotion is decoded from the phase and the reason that earlier versions have stored") {
  const auto promotion_of = [](kv::StandbyPhase phase, const std::string& reason) {
    return kv::decode_standby(kv::encode_standby({.phase = phase, .reason = reason}))->promotion();
  };
  const std::string stored = "some writes. The source has come back, and was fenced";
  CHECK(promotion_of(following, stored) == kv::Promotion::none);
  CHECK(promotion_of(promoted, "") == kv::Promotion::planned);
  CHECK(promotion_of(forced, "some writes") == kv::Promotion::forced_without_fence);
  CHECK(promotion_of(promoted, stored) == kv::Promotion::forced_then_fenced);
  CHECK(promotion_of(promoted, "some writes") == kv::Promotion::forced_from_diverged);
  CHECK(kv::encode_forced_then_fenced("some writes") == stored);
  const std::string longest(kv::StandbyState::reason_bytes_max, 'x');
  CHECK(promotion_of(promoted, kv::encode_forced_then_fenced(longest)) == kv::Promotion::forced_then_fenced);
}

TEST_CASE("S113: a revision that does not follow from the keys is refused as a whole") {
  Pair pair;
  const auto before = pair.standby.store().hash();
  const kv::Change good{false, {"c", 4, 4, 1, "v"}};
  for (const kv::Change& bad :
       {kv::Change{false, {"a", 2, 4, 3, "a version was skipped"}},
        kv::Change{false, {"a", 4, 4, 1, "its deletion was missed"}}, kv::Change{true, {"missing", 0, 4, 0, ""}}}) {
    CHECK(pair.standby.refusal_of_step(kv::MirrorRevision{4, {good, bad}}) == ErrorCode::contradicts_keys);
  }
  CHECK(pair.standby.refusal_of_step(kv::MirrorRevision{5, {good}}) == ErrorCode::out_of_step);
  CHECK(pair.standby.store().hash() == before);
}

TEST_CASE("a store with a key, a lease or a role of its own becomes no standby") {
  const kv::Command own = GENERATE(as<kv::Command>(), kv::test::put_of("own", "v"), kv::GrantLease{7, 10},
                                   kv::ChangeAuth{.kind = kv::ChangeAuth::Kind::add_role, .role = "r"});
  Standby standby;
  REQUIRE(!standby.refusal(kv::encode_command(own)));
  CHECK(standby.refusal_of_step(kv::BeginLoad{{source_cluster, 1, 9}, 9}) == ErrorCode::out_of_step);
}

TEST_CASE("S112: after a forced promotion no revision of the source is used again, or taken for arrived") {
  Pair pair;
  pair.standby.take(kv::ChangePhase{forced});
  CHECK(!pair.standby.refusal(own_put));
  CHECK(pair.standby.store().current_revision() == 4 + kv::forced_revision_bump);
  CHECK(pair.standby.store().compact_revision() == 3 + kv::forced_revision_bump);
  CHECK(arrival_of(pair.standby.store(), 3) == Arrival::applied);
  CHECK(arrival_of(pair.standby.store(), 4) == Arrival::unknown);
}

TEST_CASE("S108: a source takes writes again only when every fence is lifted") {
  Standby source;
  source.take(kv::ChangeFence{1});
  source.take(kv::ChangeFence{2});
  source.take(kv::ChangeFence{1, false});
  source.restart();
  CHECK(source.refusal(own_put) == ErrorCode::fenced);
  CHECK(source.refusal(kv::encode_command(kv::GrantLease{7, 10})) == ErrorCode::fenced);
  source.take(kv::ChangeFence{2, false});
  CHECK(!source.refusal(own_put));
}

TEST_CASE("a store below level 4 takes no step, so an earlier version can still open it") {
  kv::test::StoreHarness earlier;
  earlier.apply(kv::RaiseLevel{kv::level_quotas});
  const auto before = earlier.store().hash();
  (void)earlier.store().apply(earlier.store().applied_index().next(), kv::encode_step(kv::ChangeFence{1}));
  CHECK(earlier.store().hash() == before);
  CHECK(earlier.store().standby() == kv::StandbyState());
}

}  // namespace
}  // namespace whitewater::standby::test
