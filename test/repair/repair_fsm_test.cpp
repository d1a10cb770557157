#include "repair/repair_fsm.hpp"

#include "catch.hpp"
#include "kv/memory_backend.hpp"
#include "log/log_rig.hpp"
#include "repair/samples.hpp"

namespace whitewater::repair {
namespace {

// Member 1 holds entry 1 and has no leader. Member 2, in this condition, holds the committed entry 2.
Index committed_beside(Condition condition) {
  core::NodeStart start;
  start.hard_state.term = Term(1);
  start.configuration = voters_upto(3);
  start.log.last_index = Index(1);
  start.log.terms.push_back({Index(1), Term(1)});
  start.log.entries.push_back({Term(1), Index(1), core::EntryType::noop, {}, {}});
  replica::MemberOptions options;
  options.replica.node.id = NodeId(1);
  options.replica.incarnation = base::Incarnation(1);
  replica::MemberFsm member(options, std::move(start),
                            std::make_unique<kv::Store>(std::make_unique<kv::MemoryBackend>()));
  log::LogRig log;
  RepairFsm fsm({}, member, log.planner(), {}, {});

  Survey other;
  other.committed = entry_at(2, 1);
  other.spans = {span_of(1, 2, 1, 0)};
  other.report.condition = condition;
  const base::Instant now{base::seconds(10)};
  for (int round = 0; round < 10; ++round) {
    fsm.on_surveys(now, {{NodeId(2), other}});
    const RepairAction next = fsm.next_repair(now);
    if (const auto* ask = std::get_if<Ask>(&next)) {
      const Index first = std::get<EntriesQuestion>(ask->question).first;
      fsm.on_repair_answer(Entries{{{Term(1), first, core::EntryType::noop, {}, {}}}});
    }
    if (const auto* commit = std::get_if<action::Commit>(&next))
      member.replica().on_committed(now, commit->prev, commit->entries);
  }
  return member.replica().node().committed();
}

}  // namespace

TEST_CASE(
    "S96: a member without a leader takes committed entries from a damaged member, and leaves whole ones to Raft") {
  CHECK(committed_beside(Condition::stuck) == Index(2));
  CHECK(committed_beside(Condition::whole) == Index(0));
}

}  // namespace whitewater::repair
