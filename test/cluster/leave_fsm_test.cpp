// The order in which a member leaves that is removed by command, for every answer of the leader.
#include "cluster/leave_fsm.hpp"

#include <string>

#include "catch.hpp"

namespace whitewater::cluster {
namespace {

std::string_view name_of(LeaveStep step) {
  static constexpr std::string_view names[] = {"turn-away", "hand-over", "check", "stay",
                                               "finish",    "remove",    "end",   "give-up"};
  return names[static_cast<std::size_t>(step)];
}

using base::Errc;
using base::Instant;
using base::milliseconds;
using base::seconds;

const base::Result<void> yes{};
base::Result<void> no(Errc why) { return base::make_error_code(why); }

// Each step takes 10 ms. The steps up to `last`, or the first `steps_max`.
struct Leaving {
  Instant now{seconds(100)};
  LeaveFsm fsm{now, seconds(8), seconds(3)};
  base::Result<void> check = yes;
  base::Result<void> remove = yes;
  std::string steps;
  LeaveAction last;

  void run(std::size_t steps_max = 50) {
    for (std::size_t i = 0; i < steps_max; ++i) {
      last = fsm.next(now);
      steps += std::string(name_of(last.step)) + " ";
      CHECK(last.limit >= milliseconds(1));
      if (last.step == LeaveStep::stay || last.step == LeaveStep::end || last.step == LeaveStep::give_up) return;
      if (last.step == LeaveStep::check) fsm.on_answer(check);
      if (last.step == LeaveStep::remove) fsm.on_answer(remove);
      now = now + milliseconds(10);
    }
  }
};

TEST_CASE("0009: a member that is removed by command serves its clients first, and leaves the configuration last") {
  Leaving leaving;
  leaving.run();
  CHECK(leaving.steps == "turn-away hand-over check finish hand-over remove end ");
}

TEST_CASE("0009: a member that the leader would not remove any more serves on, and has refused nobody") {
  const auto why = GENERATE(Errc::quorum_at_risk, Errc::no_voters, Errc::no_leader, Errc::change_in_progress);
  Leaving leaving;
  leaving.check = no(why);
  leaving.run();
  CHECK(leaving.steps == "turn-away hand-over check stay ");
}

TEST_CASE("a leader that does not know the question has refused nothing") {
  const auto why = GENERATE(Errc::unsupported_version, Errc::timed_out, Errc::connection_lost);
  Leaving leaving;
  leaving.check = no(why);
  leaving.run();
  CHECK(leaving.steps == "turn-away hand-over check finish hand-over remove end ");
}

TEST_CASE("a member whose removal is refused asks the next leader, until its time is over") {
  Leaving leaving;
  leaving.remove = no(Errc::not_leader);
  leaving.run(8);
  CHECK(leaving.steps == "turn-away hand-over check finish hand-over remove hand-over remove ");
  leaving.now = leaving.now + seconds(8);
  leaving.run(2);
  CHECK(leaving.last.step != LeaveStep::give_up);
  leaving.now = leaving.now + last_news_time;
  leaving.run();
  CHECK(leaving.last.step == LeaveStep::give_up);
}

TEST_CASE("the last voter cannot be removed: it ends at once, and serves again after its restart") {
  LeaveFsm fsm(base::Instant{}, base::seconds(10), base::milliseconds(0));
  LeaveStep step = LeaveStep::turn_away;
  for (int i = 0; i < 20 && step != LeaveStep::give_up; ++i) {
    step = fsm.next(base::Instant{}).step;
    if (step == LeaveStep::check) fsm.on_answer(base::Result<void>{});
    if (step == LeaveStep::remove) fsm.on_answer(base::make_error_code(base::Errc::no_voters));
  }
  CHECK(step == LeaveStep::give_up);
}

TEST_CASE("0009: a member that is removed without its help still answers the requests that run") {
  Leaving leaving;
  SECTION("before it began to leave") {
    leaving.fsm.on_removed();
    leaving.run();
    CHECK(leaving.steps == "finish end ");
  }
  SECTION("while its clients are told to go") {
    leaving.run(1);
    leaving.fsm.on_removed();
    leaving.run();
    CHECK(leaving.steps == "turn-away finish end ");
  }
  SECTION("when they are served already") {
    leaving.run(4);
    leaving.fsm.on_removed();
    leaving.run();
    CHECK(leaving.steps == "turn-away hand-over check finish end ");
  }
}

TEST_CASE("a removal turns clients away until a readiness probe can have failed, if the command's time allows") {
  Leaving leaving;
  const LeaveAction first = leaving.fsm.next(leaving.now);
  CHECK(first.limit == seconds(4));  // half of the time
  CHECK(first.longest == seconds(4));
  // With the chart's values. Its probe fails three times, two seconds apart.
  const LeaveAction in_pod = LeaveFsm(leaving.now, seconds(60), seconds(3)).next(leaving.now);
  CHECK(in_pod.limit == seconds(9));
  CHECK(in_pod.longest == seconds(30));
  LeaveFsm hurried(leaving.now, seconds(2), seconds(3));
  CHECK(hurried.next(leaving.now).limit == seconds(1));
  CHECK(hurried.next(leaving.now + seconds(30)).limit == milliseconds(1));
}

}  // namespace
}  // namespace whitewater::cluster
