#include "repair/repair_fsm.hpp"

#include "catch.hpp"
#include "kv/memory_backend.hpp"
#include "log/log_rig.hpp"
#include "repair/samples.hpp"

namespace whitewater::repair {
namespace {

// Member 1 holds entry 1, or nothing, and has no leader. It asks member 2, which holds the entries 1 and 2.
struct Leaderless {
  explicit Leaderless(core::NodeStart disk = start())
      : member(options(), std::move(disk), std::make_unique<kv::Store>(std::make_unique<kv::MemoryBackend>())) {
    other.last = entry_at(2, 1);
    other.spans = {span_of(1, 2, 1, 0)};
  }

  static replica::MemberOptions options() {
    replica::MemberOptions options;
    options.replica.node.id = NodeId(1);
    options.replica.incarnation = base::Incarnation(1);
    return options;
  }
  static core::NodeStart start() {
    core::NodeStart start;
    start.hard_state.term = Term(1);
    start.configuration = voters_upto(3);
    start.log.last_index = Index(1);
    start.log.terms.push_back({Index(1), Term(1)});
    start.log.entries.push_back({Term(1), Index(1), core::EntryType::noop, {}, {}});
    return start;
  }

  const core::Node& run() {
    const base::Instant now{base::seconds(10)};
    for (int round = 0; round < 10; ++round) {
      fsm.on_surveys(now, {{NodeId(2), other}});
      member.replica().on_log_ends(now, fsm.log_ends());
      const RepairAction next = fsm.next_repair(now);
      if (const auto* ask = std::get_if<Ask>(&next)) {
        const Index first = std::get<EntriesQuestion>(ask->question).first;
        fsm.on_repair_answer(Entries{{{Term(1), first, core::EntryType::noop, {}, {}}}});
      }
      if (const auto* fetched = std::get_if<core::Fetched>(&next)) member.replica().on_fetched(now, *fetched);
    }
    return member.replica().node();
  }

  replica::MemberFsm member;
  log::LogRig log;
  RepairFsm fsm{{}, member, log.planner(), {}, {}};
  Survey other;
};

}  // namespace

TEST_CASE("S96: a member without a leader takes committed entries from another, unless that one hears a leader") {
  Leaderless env;
  env.other.committed = entry_at(2, 1);
  env.other.is_ready = GENERATE(false, true);
  CHECK(env.run().committed() == Index(env.other.is_ready ? 0 : 2));
}

TEST_CASE("S115: a member takes no committed entries that belong to another history") {
  core::NodeStart start = Leaderless::start();
  start.hard_state.term = start.log.terms.front().term = start.log.entries.front().term = Term(2);
  Leaderless env(std::move(start));
  env.member.replica().on_fetched({}, {entry_at(1, 2), {}});
  env.other.committed = entry_at(2, 1);
  env.member.replica().on_told({}, NodeId(2), {Term(1), env.other.committed, {}, env.other.last});
  REQUIRE(env.member.replica().node().missing());
  CHECK(env.run().last_entry() == entry_at(1, 2));
}

TEST_CASE("S116: a member without a leader takes the newer log of a member that is not elected, under any policy") {
  Leaderless env;
  env.other.report.condition = GENERATE(Condition::whole, Condition::left_alone);
  env.fsm.set_policy({.is_on = GENERATE(false, true)});
  const core::Node& node = env.run();
  CHECK(node.last_entry() == entry_at(2, 1));
  CHECK(node.committed() == Index(0));
}

TEST_CASE("S116: a member with an empty log takes a newer one only if it is a voter") {
  Leaderless env({});
  const bool is_voter = GENERATE(false, true);
  env.other.configuration = voters_upto(3);
  if (!is_voter) env.other.configuration.voters.erase(env.other.configuration.voters.begin());
  CHECK(env.run().log().last_index() == Index(is_voter ? 2 : 0));
}

TEST_CASE("S116: an entry that is whole nowhere holds no election up, and those before it are kept") {
  Leaderless env;
  env.other.last = entry_at(4, 1);
  env.other.spans.push_back(span_of(4, 4, 1, 1));
  const core::Node& node = env.run();
  CHECK(node.last_entry() == entry_at(2, 1));
  CHECK_FALSE(node.awaits_newer_log());
}

}  // namespace whitewater::repair
