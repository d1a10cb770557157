// Member 1 has a damaged log. The others are given by their surveys.
#include "catch.hpp"
#include "log/log_rig.hpp"
#include "repair/salvage.hpp"
#include "repair/samples.hpp"

namespace whitewater::repair {
namespace {

const core::HardState own_vote{Term(2), NodeId(3)};

// All entries are of term 2, and the store is whole at entry 2.
Survey with_log(std::uint64_t last, std::vector<log::EntrySpan> spans) {
  Survey survey;
  survey.knows_vote = true;
  survey.last = entry_at(last, 2);
  survey.committed = survey.stored = entry_at(2, 2);
  survey.spans = std::move(spans);
  survey.configuration = voters_upto(3);
  survey.store = StoreState::whole;
  return survey;
}

Survey whole_upto(std::uint64_t last) { return with_log(last, {span_of(1, last, 2, 0)}); }

Survey lacking_entry_8() { return with_log(10, {span_of(1, 7, 2, 0), span_of(9, 10, 2, 2)}); }

Survey ready_member(bool is_leader, Proof proof) {
  Survey survey = whole_upto(10);
  survey.is_ready = true;
  survey.is_leader = is_leader;
  survey.proof = proof;
  return survey;
}

struct LogOutcome {
  LogRepairFsm::Action action;
  Standing standing;
};

// `others` are the members 2, 3 and so on.
LogOutcome repair_log(const Survey& own, const std::vector<Survey>& others, bool lacks_room = false,
                      const Policy& policy = {}) {
  LogRepairFsm fsm({NodeId(1), {{NodeId(1), own}}}, own_vote, lacks_room);
  std::map<NodeId, Survey> surveys;
  for (const Survey& other : others) surveys.emplace(NodeId(surveys.size() + 2), other);
  fsm.on_surveys(surveys);
  for (int step = 0; step < 100; ++step) {
    LogRepairFsm::Action action = fsm.next(policy);
    const auto* ask = std::get_if<Ask>(&action);
    if (ask == nullptr) return {std::move(action), fsm.standing()};
    const auto wanted = std::get<EntriesQuestion>(ask->question);
    REQUIRE(offers(fsm.surveys().of.at(ask->member), {wanted.first, wanted.term}));
    fsm.on_answer(Entries{{log::make_entry(wanted.first.value, wanted.term.value)}});
  }
  throw std::runtime_error("the repair does not end");
}

// Zero: it has made none.
std::uint64_t end_of_new_log(const LogOutcome& outcome) {
  const auto* log = std::get_if<NewLog>(&outcome.action);
  return log == nullptr ? 0 : (log->base.index + log->entries.size()).value;
}

}  // namespace

TEST_CASE("S91: a lost entry comes from any member that has it, and the vote stays") {
  const LogOutcome outcome = repair_log(lacking_entry_8(), {with_log(9, {span_of(8, 8, 2, 2)})});
  REQUIRE(end_of_new_log(outcome) == 10);
  CHECK(std::get<NewLog>(outcome.action).hard_state == own_vote);
}

TEST_CASE(
    "S91: an entry that is whole nowhere is dropped only if a majority of the others shows that it is not committed") {
  CHECK(end_of_new_log(repair_log(lacking_entry_8(), {whole_upto(7), whole_upto(6)})) == 7);

  const LogOutcome held_by_another = repair_log(lacking_entry_8(), {whole_upto(7), lacking_entry_8()});
  CHECK(end_of_new_log(held_by_another) == 0);
  CHECK(held_by_another.standing.condition == Condition::stuck);
  CHECK_THAT(held_by_another.standing.remedy, Catch::Matchers::StartsWith("no member that answers has entry 8 "));

  Survey without_vote = whole_upto(6);
  without_vote.knows_vote = false;
  CHECK(end_of_new_log(repair_log(lacking_entry_8(), {whole_upto(7), without_vote})) == 0);
}

TEST_CASE("S91: no entry is dropped while a voter is silent, because that one may lead and count on it") {
  Survey own = lacking_entry_8();
  own.configuration = voters_upto(5);
  std::vector<Survey> others(3, whole_upto(7));
  for (Survey& other : others) other.configuration = own.configuration;
  const LogOutcome outcome = repair_log(own, others);
  CHECK(end_of_new_log(outcome) == 0);
  CHECK_THAT(outcome.standing.remedy, Catch::Matchers::EndsWith("no answer from m5"));
  others.push_back(others.back());
  CHECK(end_of_new_log(repair_log(own, others)) == 7);
}

TEST_CASE("S91: a new log begins behind another member's store only if it is on the way to that store") {
  Survey other = with_log(9, {});
  other.committed = other.stored = entry_at(9, 3);
  other.last = entry_at(9, 3);
  const LogOutcome outcome = repair_log(lacking_entry_8(), {other});
  REQUIRE(end_of_new_log(outcome) == 9);
  CHECK(std::get<NewLog>(outcome.action).base == entry_at(9, 3));
  CHECK(std::get<NewLog>(outcome.action).hard_state == core::HardState{Term(3), {}});
}

TEST_CASE("S92: beside damaged stores a new log keeps every entry that can be had") {
  Survey own = with_log(10, {span_of(4, 10, 2, 2)});
  own.store = StoreState::holed;
  own.committed = own.stored = entry_at(9, 2);
  const LogOutcome outcome = repair_log(own, {own, own});
  REQUIRE(end_of_new_log(outcome) == 10);
  CHECK(std::get<NewLog>(outcome.action).base == entry_at(3, 2));
}

TEST_CASE("S92: a member without its vote rejoins only beside a ready majority whose leader has checked its store") {
  Survey own = lacking_entry_8();
  own.knows_vote = false;
  const auto rejoins = [&](const std::vector<Survey>& others, bool lacks_room = false) {
    return std::holds_alternative<LogRepairFsm::Rejoin>(repair_log(own, others, lacks_room).action);
  };
  const Survey follower = ready_member(false, Proof::none);
  CHECK(rejoins({ready_member(true, Proof::partial), follower}));
  CHECK(!rejoins({ready_member(true, Proof::none), follower}));
  CHECK(!rejoins({ready_member(true, Proof::whole), whole_upto(10)}));
  CHECK(!rejoins({ready_member(true, Proof::whole)}));
  CHECK(!rejoins({ready_member(true, Proof::partial), follower}, true));
  CHECK(rejoins({ready_member(true, Proof::whole), follower}, true));
}

TEST_CASE("a log is not mended from others while the repair is off or the disk is worn") {
  const auto with = [](const Policy& policy) { return repair_log(lacking_entry_8(), {whole_upto(10)}, false, policy); };
  CHECK(with({.is_on = false}).standing.condition == Condition::left_alone);
  CHECK(with({true, 5, 5}).standing.condition == Condition::worn);
  CHECK(end_of_new_log(with({true, 5, 5})) == 0);
  CHECK(end_of_new_log(with({true, 4, 5})) == 10);
}

TEST_CASE("S92: a member does not know its vote if its store or its notes show that its log went further") {
  log::LogRig rig;
  rig.append_vote(2, 3);
  for (std::uint64_t index = 1; index <= 5; ++index) rig.append_entry(index, 2);
  rig.complete_all();
  const auto knows_vote = [&](std::uint64_t stored, std::uint64_t noted, bool has_identity = true) {
    Leftovers leftovers;
    leftovers.has_identity = has_identity;
    leftovers.stored = Index(stored);
    leftovers.acknowledged = {{log::rig_node, entry_at(noted, 2)}};
    return Salvage(log::rig_node, rig.disk(), leftovers, 0).survey().knows_vote;
  };
  CHECK(knows_vote(5, 5));
  CHECK(!knows_vote(6, 5));
  CHECK(!knows_vote(5, 6));
  CHECK(!knows_vote(5, 5, false));
}

}  // namespace whitewater::repair
