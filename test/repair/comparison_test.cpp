// Member 1 compares its store. Each member has one hash for everything.
#include <functional>

#include "catch.hpp"
#include "repair/comparison_fsm.hpp"
#include "repair/samples.hpp"

namespace whitewater::repair {
namespace {

struct Verdict {
  bool differs = false;
  bool is_disputed = false;
  Proof proof = Proof::none;
  bool doubts_majority = false;
};

Survey comparable(const core::Configuration& configuration) {
  Survey survey;
  survey.configuration = configuration;
  survey.store = StoreState::whole;
  survey.applied = Index(10);
  survey.revision = 10;
  return survey;
}

// `hashes` are of the members 1, 2 and so on; zero: that one is away.
Verdict compare(const core::Configuration& configuration, const std::vector<std::uint64_t>& hashes,
                const std::function<void(ComparisonFsm&, const Survey&)>& prepare = {}) {
  Surveys surveys{NodeId(1), {}};
  for (std::size_t i = 0; i < hashes.size(); ++i) {
    if (hashes[i] != 0) surveys.of.emplace(NodeId(i + 1), comparable(configuration));
  }
  base::Instant now{};
  ComparisonFsm fsm({}, now, {}, {});
  if (prepare) prepare(fsm, surveys.own());
  fsm.want_proof(now, surveys.own());
  for (int step = 0; step < 300; ++step, now = now + base::milliseconds(50)) {
    ++surveys.round;
    const ComparisonFsm::Action action = fsm.next(now, surveys);
    if (std::holds_alternative<ComparisonFsm::Differs>(action)) return {.differs = true};
    const auto* ask = std::get_if<Ask>(&action);
    if (ask != nullptr) fsm.on_answer(now, Hash{hashes.at(ask->member.value - 1), {10, kv::record_sub_lease - 1}, 1});
  }
  return {false, !fsm.dispute(now).empty(), fsm.proof(now), fsm.doubts_majority()};
}

}  // namespace

TEST_CASE("S94: a member differs only from an agreeing majority") {
  CHECK(compare(voters_upto(3), {1, 2, 2}).differs);
  CHECK(compare(voters_upto(5), {1, 2, 2, 2, 0}).differs);
  for (const auto& hashes : std::vector<std::vector<std::uint64_t>>{{1, 2, 0}, {1, 2, 3}, {1, 2, 2, 0, 0}}) {
    const Verdict verdict = compare(voters_upto(hashes.size()), hashes);
    CHECK(!verdict.differs);
    CHECK(verdict.is_disputed);
    CHECK(verdict.proof == Proof::none);
  }
}

TEST_CASE("S172: members whose disks went back are no majority for a repair, until a whole pass has agreed") {
  const auto after_restore = [](ComparisonFsm& fsm, const Survey& own) { fsm.doubt_majority({}, own); };
  const Verdict outvoted = compare(voters_upto(3), {1, 2, 2}, after_restore);
  CHECK((!outvoted.differs && outvoted.is_disputed && outvoted.doubts_majority));
  const Verdict agreed = compare(voters_upto(3), {1, 1, 1}, after_restore);
  CHECK((!agreed.is_disputed && !agreed.doubts_majority));
  CHECK_FALSE(compare(voters_upto(5), {1, 2, 2, 2, 0}, [](ComparisonFsm& fsm, const Survey&) {
                fsm.set_has_forks(true);
              }).differs);
}

TEST_CASE("S94: the only voter is no majority against a learner") {
  core::Configuration configuration;
  configuration.voters = {{NodeId(2), "m2"}};
  configuration.learners = {{NodeId(1), "m1"}};
  const Verdict verdict = compare(configuration, {1, 2});
  CHECK(!verdict.differs);
  CHECK(verdict.is_disputed);
}

TEST_CASE("S95: a difference that is decided does not hide a second one") {
  // Member 2 is wrong in the first of two ranges, and member 1 in the second. Member 3 answers only after the pass.
  Surveys surveys{NodeId(1), {}};
  for (std::uint64_t id = 1; id <= 3; ++id) surveys.of.emplace(NodeId(id), comparable(voters_upto(3)));
  base::Instant now{};
  ComparisonFsm fsm({.pace = {.rate_bytes = 0}}, now, {}, {});
  fsm.want_proof(now, surveys.own());
  bool differs = false;
  for (int step = 0; step < 300 && !differs; ++step, now = now + base::milliseconds(20)) {
    ++surveys.round;
    const ComparisonFsm::Action action = fsm.next(now, surveys);
    differs = std::holds_alternative<ComparisonFsm::Differs>(action);
    REQUIRE(fsm.proof(now) == Proof::none);
    const auto* ask = std::get_if<Ask>(&action);
    if (ask == nullptr) continue;
    const bool is_first = std::get<RangeSubject>(std::get<HashQuestion>(ask->question).subject).after.main == 0;
    const bool is_wrong = ask->member == NodeId(is_first ? 2 : 1);
    const Hash hash{is_wrong ? 2U : 1U, {is_first ? 5 : 10, kv::record_sub_lease - 1}, 1};
    fsm.on_answer(now, ask->member == NodeId(3) && step < 40 ? MaybeAnswer() : hash);
  }
  CHECK(differs);
}

TEST_CASE("S95: a store is proven by another member that agrees, and only in part without one") {
  CHECK(compare(voters_upto(3), {1, 1, 0}).proof == Proof::whole);
  CHECK(compare(voters_upto(3), {1, 0, 0}).proof == Proof::partial);
  CHECK(compare(voters_upto(1), {1}).proof == Proof::partial);
  const Verdict beside_a_wrong_one = compare(voters_upto(3), {1, 2, 1});
  CHECK(!beside_a_wrong_one.differs);
  CHECK(!beside_a_wrong_one.is_disputed);
}

}  // namespace whitewater::repair
