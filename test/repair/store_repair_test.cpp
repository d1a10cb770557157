// Member 1 needs a store. All members have real stores in memory, made of one history, and answer through a Donor.
#include "base/rng.hpp"
#include "catch.hpp"
#include "kv/command_codec.hpp"
#include "kv/memory_backend.hpp"
#include "repair/donor.hpp"
#include "repair/samples.hpp"
#include "repair/store_repair_fsm.hpp"

namespace whitewater::repair {
namespace {

using History = std::vector<core::Entry>;

kv::Command draw_command(base::Rng& rng, kv::Revision revision, bool has_leases) {
  const std::string key(1, static_cast<char>('a' + rng.in_range(0, 4)));
  const auto lease = static_cast<kv::LeaseId>(rng.in_range(1, 3));
  const std::uint64_t kind = rng.in_range(0, has_leases ? 13 : 9);
  if (kind <= 5) {
    kv::PutRequest put;
    put.key = key;
    put.value = std::to_string(rng.next());
    return put;
  }
  if (kind <= 8) {
    kv::DeleteRangeRequest remove;
    remove.key = key;
    return remove;
  }
  if (kind == 9) {
    kv::CompactionRequest compaction;
    compaction.revision = std::max<kv::Revision>(1, revision - static_cast<kv::Revision>(rng.in_range(0, 3)));
    return compaction;
  }
  if (kind <= 11) return kv::GrantLease{lease, 60};
  return kind == 12 ? kv::Command(kv::RevokeLease{lease}) : kv::Command(kv::MarkLeases{{lease}});
}

History draw_history(base::Rng& rng, std::uint64_t count, bool has_leases) {
  History history;
  kv::Store store(std::make_unique<kv::MemoryBackend>());
  for (Index index(1); index.value <= count; index = index.next()) {
    const bool raises = has_leases && index.value == 1;
    const std::string bytes = kv::encode_command(raises ? kv::RaiseLevel{kv::level_leases}
                                                        : draw_command(rng, store.current_revision(), has_leases));
    history.push_back({Term(1), index, core::type_of_command(bytes), {}, base::SharedBytes(bytes)});
    (void)store.apply(index, bytes);
  }
  return history;
}

struct Holder {
  // `erase_steps`: how far it has got with the records that its compactions have made obsolete.
  Holder(const History& history, std::uint64_t applied, std::uint64_t erase_steps = 0) {
    for (std::uint64_t i = 0; i < applied; ++i) (void)store->apply(history[i].index, history[i].payload.view());
    store->persist_upto(Index(applied));
    for (; erase_steps > 0; --erase_steps) (void)store->compact_step(1);
    store->flush();
    survey.knows_vote = true;
    survey.last = survey.committed = entry_at(history.size(), 1);
    survey.spans = {span_of(2, history.size(), 1, 1)};  // without the first entry, so that the log alone is no source
    survey.configuration = voters_upto(3);
    survey.store = StoreState::whole;
    survey.stored = entry_at(applied, 1);
    survey.store_bytes = 100;
    holdings = {StoreState::whole, store.get()};
  }

  // `is_running`: it has opened, and so has an index.
  void damage(kv::MemoryHole hole, bool is_running) {
    disk->holes.push_back(hole);
    survey.store = StoreState::holed;
    holdings = {StoreState::holed, is_running ? store.get() : nullptr,
                is_running ? store->open_remains() : kv::open_damaged(disk)};
  }
  void lose_store(StoreState state) {
    survey.store = holdings.state = state;
    survey.report.condition = Condition::mending;
  }
  void serve(Proof proof, bool is_leader = false) {
    survey.applied = survey.stored.index;
    survey.is_ready = true;
    survey.is_leader = is_leader;
    survey.proof = proof;
  }

  std::shared_ptr<kv::MemoryDisk> disk = std::make_shared<kv::MemoryDisk>();
  std::unique_ptr<kv::Store> store = std::make_unique<kv::Store>(std::make_unique<kv::MemoryBackend>(disk));
  Survey survey;
  Holdings holdings;
  Donor donor{0, 200};
};

struct StoreOutcome {
  std::unique_ptr<kv::Store> store;
  bool has_discarded = false;
  Standing standing;
};

struct StoreRig {
  Answer answer(const Ask& ask) {
    Holder& holder = members.at(ask.member.value - 1);
    if (const auto* wanted = std::get_if<EntriesQuestion>(&ask.question))
      return Entries{{history.at(wanted->first.value - 1)}};
    if (std::holds_alternative<ViewQuestion>(ask.question)) return holder.donor.open_view({}, self, holder.holdings);
    Donor::Reply reply = holder.donor.read({}, self, std::get<RecordsQuestion>(ask.question), holder.holdings);
    auto* read = std::get_if<StoreRead>(&reply);
    if (read == nullptr) return std::get<Answer>(reply);
    read->run();
    return holder.donor.finish(std::move(*read), holder.holdings);
  }

  StoreOutcome mend(std::uint64_t free_bytes = UINT64_MAX) {
    Surveys surveys{self, {}};
    for (const Holder& member : members) surveys.of.emplace(NodeId(surveys.of.size() + 1), member.survey);
    StoreRepairFsm fsm;
    StoreOutcome outcome;
    for (int step = 0; step < 1000 && !outcome.store && surveys.round < 20; ++step) {
      RepairAction next =
          fsm.next({}, surveys, StoreNeed{log_begins_after, entry_at(history.size(), 1), true, free_bytes});
      if (const auto* ask = std::get_if<Ask>(&next)) fsm.on_answer(answer(*ask));
      if (std::holds_alternative<action::OpenBackend>(next)) fsm.on_backend(std::make_unique<kv::MemoryBackend>());
      if (auto* install = std::get_if<action::Install>(&next)) outcome.store = std::move(install->store);
      outcome.has_discarded |= std::holds_alternative<action::DiscardStore>(next);
      if (!std::holds_alternative<action::Wait>(next)) continue;
      ++surveys.round;
      for (auto& [id, survey] : surveys.of) survey.proof = later_proof.value_or(survey.proof);
    }
    outcome.standing = fsm.standing();
    return outcome;
  }

  History history;
  std::deque<Holder> members{};
  NodeId self{1};
  Index log_begins_after{1};
  std::optional<Proof> later_proof{};  // what all members say from the second round on
};

// Three stores that hold all 20 entries. That of member 1 is lost.
StoreRig beside_whole_stores() {
  base::Rng rng(1);
  StoreRig rig{draw_history(rng, 20, false)};
  for (int i = 0; i < 3; ++i) rig.members.emplace_back(rig.history, 20);
  rig.members[0].lose_store(StoreState::none);
  return rig;
}

}  // namespace

TEST_CASE("S93: the records of damaged stores make the store of the history, or none") {
  // Intent: the stores differ in how far they have applied, compacted and erased, and in whether they have an index.
  constexpr std::uint64_t seeds = 6000;
  std::uint64_t combined = 0;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    base::Rng rng(seed);
    StoreRig rig{draw_history(rng, 30, seed % 2 == 0)};
    for (int i = 0; i < 3; ++i) {
      const std::uint64_t applied = rng.in_range(22, 30);
      Holder& member = rig.members.emplace_back(rig.history, applied, rng.chance(1, 2) ? 100 : rng.in_range(0, 3));
      const auto revisions = static_cast<std::uint64_t>(member.store->current_revision());
      const auto first = static_cast<kv::Revision>(rng.in_range(1, revisions));
      const kv::Revision last =
          std::min(first + static_cast<kv::Revision>(rng.in_range(0, 4)), member.store->current_revision());
      member.damage({{first - 1, kv::record_sub_meta}, {last, kv::record_sub_meta - 1}}, rng.chance(1, 2));
    }
    const StoreOutcome outcome = rig.mend();
    if (!outcome.store) continue;
    ++combined;
    INFO("seed " << seed);
    REQUIRE(outcome.store->hash() == Holder(rig.history, outcome.store->applied_index().value).store->hash());
  }
  CHECK(combined > seeds * 2 / 3);
}

TEST_CASE("S93: a store that has erased a record by a later compaction fills no hole around it") {
  kv::PutRequest put;
  put.key = "a";
  kv::CompactionRequest compaction;
  compaction.revision = 3;
  StoreRig rig;
  for (const kv::Command& command : std::vector<kv::Command>{put, put, compaction}) {
    const std::string bytes = kv::encode_command(command);
    rig.history.push_back(
        {Term(1), Index(rig.history.size() + 1), core::type_of_command(bytes), {}, base::SharedBytes(bytes)});
  }
  // Member 1 has lost its only put. Member 2 has erased that put, and lost the second one.
  rig.members.emplace_back(rig.history, 1).damage({{}, {2, kv::record_sub_meta - 1}}, false);
  rig.members.emplace_back(rig.history, 3, 100).damage({{2, kv::record_sub_meta}, {3, kv::record_sub_meta - 1}}, false);
  CHECK_FALSE(rig.mend().store);
}

TEST_CASE("S93: a record that no store can read is named, and no store is made") {
  StoreRig rig = beside_whole_stores();
  const kv::Revision last = rig.members[0].store->current_revision();
  for (Holder& member : rig.members) member.damage({{last - 2, kv::record_sub_meta}, {last - 1, 0}}, false);
  const StoreOutcome outcome = rig.mend();
  CHECK(!outcome.store);
  CHECK(outcome.standing.condition == Condition::stuck);
  CHECK_THAT(outcome.standing.remedy, Catch::Matchers::EndsWith(" to " + std::to_string(last - 1)));
}

TEST_CASE("S93: an older store takes the place of a damaged one only if the entries behind it are whole") {
  StoreRig rig = beside_whole_stores();
  rig.members.pop_back();
  rig.members.pop_back();
  rig.members.emplace_back(rig.history, 10);
  CHECK(rig.mend().store);
  for (Holder& member : rig.members) member.survey.spans = {span_of(2, 14, 1, 1), span_of(16, 20, 1, 1)};
  const StoreOutcome outcome = rig.mend();
  CHECK(!outcome.store);
  CHECK_THAT(outcome.standing.remedy, Catch::Matchers::StartsWith("no member that answers has entry 15 "));
}

TEST_CASE("S93: a store from before the own log is brought forward with the entries of others") {
  StoreRig rig = beside_whole_stores();
  const std::uint64_t right = Holder(rig.history, 15).store->hash();
  rig.members.pop_back();
  rig.members.pop_back();
  rig.members.emplace_back(rig.history, 10);
  rig.log_begins_after = Index(15);
  const StoreOutcome outcome = rig.mend();
  REQUIRE(outcome.store);
  CHECK(outcome.store->durable_applied_index() == Index(15));
  CHECK(outcome.store->hash() == right);
}

TEST_CASE("S95: a store that is in use is taken only once its member has compared it") {
  StoreRig rig = beside_whole_stores();
  for (const Proof proof : {Proof::none, Proof::whole}) {
    rig.members[1].serve(proof);
    rig.members[2].serve(proof, true);
    CHECK((rig.mend().store != nullptr) == (proof == Proof::whole));
  }
}

TEST_CASE("S95: a proof from before the repair does not count, because its member may have restarted since") {
  StoreRig rig = beside_whole_stores();
  rig.members[1].serve(Proof::whole);
  rig.members[2].serve(Proof::whole, true);
  rig.later_proof = Proof::none;
  CHECK(!rig.mend().store);
}

TEST_CASE("S95: a store that differs or is in dispute gives no records") {
  StoreRig rig = beside_whole_stores();
  rig.members[1].lose_store(StoreState::differs);
  rig.members[2].holdings.is_disputed = true;
  CHECK(!rig.mend().store);
  CHECK((rig.answer({NodeId(2), ViewQuestion{}}) == Answer(Refusal::gone)));
}

TEST_CASE("S94: members that differ are mended one at a time") {
  StoreRig rig = beside_whole_stores();
  rig.members[0].lose_store(StoreState::differs);
  rig.members[1].lose_store(StoreState::differs);
  CHECK(rig.mend().store);
  rig.self = NodeId(2);
  CHECK(rig.mend().standing.remedy == "waiting until m1 is mended, which differs too");
}

TEST_CASE(
    "S92: on a full volume the damaged store goes first only beside a ready majority that has compared its stores") {
  StoreRig rig = beside_whole_stores();
  const auto discards = [&](Proof proof, bool has_leader, std::uint64_t free_bytes) {
    rig.members[1].serve(proof);
    rig.members[2].serve(proof, has_leader);
    return rig.mend(free_bytes).has_discarded;
  };
  CHECK(discards(Proof::whole, true, 10));
  CHECK(!discards(Proof::whole, true, 1000));
  CHECK(!discards(Proof::partial, true, 10));
  CHECK(!discards(Proof::whole, false, 10));
}

}  // namespace whitewater::repair
