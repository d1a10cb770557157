// The leader's fences, one situation at a time. test/sim/standby runs the same state machine under random faults.
#include "standby/leader_fsm.hpp"
#include "standby/pair.hpp"

namespace whitewater::standby::test {
namespace {

using enum kv::StandbyPhase;
using Alarms = std::set<std::uint64_t>;

constexpr base::ClusterId own{0x5700000000000000};

// A new leader beside a source whose keys stay as they are.
struct Led : Pair {
  void go_through(std::initializer_list<kv::StandbyPhase> phases) {
    for (const kv::StandbyPhase phase : phases) standby.take(kv::ChangePhase{phase});
  }
  [[nodiscard]] kv::StandbyPhase phase_after_a_while() {
    LeaderFsm fsm({own}, now, {});
    for (int actions = 0; actions < 50; ++actions) {
      ActionResult result = perform(fsm.next(now, standby.store(), true));
      fsm.on_done(now, standby.store(), std::move(result));
    }
    return standby.store().standby().phase;
  }
  ActionResult perform(const Action& action) {
    if (const auto* wait = std::get_if<action::Wait>(&action)) now = std::max(now, wait->until);
    if (const auto* propose = std::get_if<action::Propose>(&action)) standby.apply(propose->commands);
    if (const auto* fence = std::get_if<action::Fence>(&action)) alarms.insert(fence->id);
    if (const auto* lift = std::get_if<action::LiftFence>(&action)) alarms.erase(lift->id);
    if (const auto* look = std::get_if<action::LookAtFence>(&action))
      return ActionResult::value_type(FenceView{3, 0, alarms.contains(look->id)});
    if (!std::holds_alternative<action::Look>(action)) return {};
    if (old_answers > 0) {
      --old_answers;
      return restored_source("it is at revision 2");
    }
    SourceView view{.sighting = {source_cluster, 3}, .corrupt_alarms = {alarms.begin(), alarms.end()}, .revision = 3};
    return ActionResult::value_type(std::move(view));
  }

  base::Instant now{base::seconds(1)};
  Alarms alarms;
  int old_answers = 0;
};

TEST_CASE("S109: a new leader raises the fence itself before it finishes a promotion") {
  Led s;
  s.go_through({holding});
  if (GENERATE(false, true)) s.go_through({fenced});
  CHECK(s.phase_after_a_while() == promoted);
  CHECK(s.alarms == Alarms{fence_id(own, 1)});
}

TEST_CASE("S108: a leader lifts the late fence of an attempt that was undone, and none of a later attempt") {
  Led s;
  s.go_through({holding, undoing, following});
  s.alarms = {fence_id(own, 1), fence_id(own, 2), 99};
  CHECK(s.phase_after_a_while() == following);
  CHECK(s.alarms == Alarms{fence_id(own, 2), 99});
}

TEST_CASE("S110: a promotion is undone if another standby has fenced the source too") {
  Led s;
  s.go_through({holding});
  s.alarms = {99};
  CHECK(s.phase_after_a_while() == following);
  CHECK(s.alarms == Alarms{99});
}

TEST_CASE("one old answer of the source does not make it a restored one") {
  Led s;
  s.old_answers = GENERATE(1, 2);
  const kv::StandbyPhase expected = s.old_answers == 1 ? following : diverged;
  CHECK(s.phase_after_a_while() == expected);
}

}  // namespace
}  // namespace whitewater::standby::test
