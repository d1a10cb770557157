// Of two processes with one member's identity one speaks for it: the running original before a copy, a later run before
// one that is gone.
#include "net/peer/run_table.hpp"

#include "base/rng.hpp"
#include "catch.hpp"

using namespace whitewater;
using namespace whitewater::net;

namespace {

constexpr base::NodeId the_member{7};
constexpr base::RunId original_run{100};
constexpr base::RunId later_run{200};

base::Instant run_time(std::int64_t ms) { return base::Instant(base::seconds(10) + base::milliseconds(ms)); }

struct RunTableUnderTest {
  RunVerdict call(std::int64_t ms, base::RunId run, std::optional<std::int64_t> heard_ms = std::nullopt,
                  std::uint64_t incarnation = 1) {
    const auto heard = heard_ms ? std::optional(run_time(*heard_ms)) : std::nullopt;
    return runs.judge(run_time(ms), {the_member, run, base::Incarnation(incarnation)}, heard);
  }
  // Calls twice a second until `until_ms`; the run that counts was last heard so long ago, or at `heard_ms` and never
  // since.
  RunVerdict keep_calling(std::int64_t from_ms, std::int64_t until_ms, base::RunId run,
                          std::optional<std::int64_t> heard_ms = std::nullopt) {
    RunVerdict verdict = RunVerdict::undecided;
    for (std::int64_t ms = from_ms; ms <= until_ms && verdict == RunVerdict::undecided; ms += 500) {
      verdict = call(ms, run, heard_ms.value_or(ms - 10));
    }
    return verdict;
  }
  RunTable runs;
};

}  // namespace

TEST_CASE("S63: a copy is refused while its original is heard, however often it calls") {
  RunTableUnderTest table;
  CHECK(table.call(0, original_run) == RunVerdict::accepted);
  CHECK(table.keep_calling(100, 1100, later_run) == RunVerdict::undecided);
  CHECK(table.keep_calling(1300, 2000, later_run) == RunVerdict::copied);
  CHECK(table.call(2100, original_run, 2050) == RunVerdict::accepted);
  CHECK(table.runs.current(the_member) == original_run);
}

TEST_CASE("S63: the late frames of a run that has ended do not make its successor a copy") {
  // Intent: a partition heals, and the kernel delivers what the killed process had left unsent on each connection.
  RunTableUnderTest table;
  CHECK(table.call(0, original_run) == RunVerdict::accepted);
  CHECK(table.keep_calling(4000, 6000, later_run, 900) == RunVerdict::undecided);
  CHECK(table.call(6200, later_run, 6190) == RunVerdict::undecided);
  CHECK(table.call(6700, later_run, 800) == RunVerdict::undecided);
  CHECK(table.call(7200, later_run) == RunVerdict::accepted);
}

TEST_CASE("a new run speaks for the member as soon as the run before it has no connection") {
  RunTableUnderTest table;
  CHECK(table.call(0, original_run) == RunVerdict::accepted);
  CHECK(table.call(20, later_run) == RunVerdict::accepted);
  CHECK(table.runs.current(the_member) == later_run);
}

TEST_CASE("a run that is silent on a connection that stands counts as gone after a while") {
  // Intent: its machine lost power, or is cut off; the pod was started anew elsewhere.
  RunTableUnderTest table;
  CHECK(table.call(0, original_run) == RunVerdict::accepted);
  CHECK(table.keep_calling(1000, 5500, later_run, 900) == RunVerdict::undecided);
  CHECK(table.keep_calling(6000, 6500, later_run, 900) == RunVerdict::accepted);
  for (std::int64_t ms = 7000; ms < 12'000; ms += 500) (void)table.call(ms, later_run);
  CHECK(table.call(12'000, original_run, 11'900) == RunVerdict::superseded);
}

TEST_CASE("S63: an original whose connection broke for a moment takes its place back from a copy") {
  RunTableUnderTest table;
  CHECK(table.call(0, original_run) == RunVerdict::accepted);
  CHECK(table.call(1000, later_run) == RunVerdict::accepted);  // the copy called in that very moment
  CHECK(table.call(1050, original_run, 1040) == RunVerdict::accepted);
  CHECK(table.keep_calling(1100, 4000, later_run) == RunVerdict::copied);
}

TEST_CASE("S63: while this process was suspended no time has passed for an original that cannot be heard yet") {
  RunTableUnderTest table;
  CHECK(table.call(0, original_run) == RunVerdict::accepted);
  CHECK(table.call(100, later_run, 90) == RunVerdict::undecided);
  CHECK(table.call(60'000, later_run, 90) == RunVerdict::undecided);
}

TEST_CASE("the table tells the newest incarnation before the current run") {
  RunTableUnderTest table;
  CHECK(table.call(0, original_run, std::nullopt, 5) == RunVerdict::accepted);
  CHECK(table.runs.earlier_incarnation(the_member).is_zero());
  CHECK(table.runs.newest_incarnation(the_member) == base::Incarnation(5));
  CHECK(table.call(10, later_run, std::nullopt, 2) == RunVerdict::accepted);
  CHECK(table.runs.earlier_incarnation(the_member) == base::Incarnation(5));
}

TEST_CASE("a full table forgets the member that called longest ago") {
  RunTable runs;
  for (std::uint64_t node = 1; node <= run_senders_max; ++node) {
    (void)runs.judge(run_time(0), {base::NodeId(node), original_run, base::Incarnation(1)}, std::nullopt);
  }
  (void)runs.judge(run_time(1), {base::NodeId(1), original_run, base::Incarnation(1)}, std::nullopt);
  (void)runs.judge(run_time(2), {base::NodeId(999'999), original_run, base::Incarnation(1)}, std::nullopt);
  CHECK(runs.current(base::NodeId(1)) == original_run);
  CHECK(runs.current(base::NodeId(2)).is_zero());
}

TEST_CASE("S63: the running original is never told to end, whatever copies call and connections break") {
  base::Rng rng(11);
  for (int round = 0; round < 300; ++round) {
    RunTableUnderTest table;
    std::int64_t now = 0;
    std::int64_t heard = 0;
    bool is_connected = true;
    CHECK(table.call(0, original_run) == RunVerdict::accepted);
    std::uint64_t copy = 1000;
    while (now < 60'000) {
      now += static_cast<std::int64_t>(rng.in_range(1, 400));
      const bool original_counts = table.runs.current(the_member) == original_run;
      if (is_connected) heard = now - static_cast<std::int64_t>(rng.in_range(0, 900));
      if (is_connected && rng.chance(1, 20)) is_connected = false;
      if (rng.chance(1, 10)) ++copy;  // started anew
      const auto heard_of_current = is_connected && original_counts ? std::optional(heard) : std::nullopt;
      const RunVerdict verdict = table.call(now, base::RunId(copy), heard_of_current);
      REQUIRE((!is_connected || !original_counts || verdict != RunVerdict::accepted));
      if (is_connected) continue;
      // It dials again within a second.
      now += static_cast<std::int64_t>(rng.in_range(1, 1000));
      const auto heard_of_copy = table.runs.current(the_member) == original_run ? std::nullopt : std::optional(now);
      REQUIRE(table.call(now, original_run, heard_of_copy) == RunVerdict::accepted);
      is_connected = true;
    }
  }
}

TEST_CASE("S63: copies that are started again and again do not use up the original's right to come back") {
  RunTableUnderTest table;
  CHECK(table.call(0, original_run) == RunVerdict::accepted);
  const auto call_as_copy = [&](std::int64_t ms, std::uint64_t run) {
    return table.runs.judge(run_time(ms), {the_member, base::RunId(run), base::Incarnation(1), false}, std::nullopt);
  };
  CHECK(call_as_copy(1000, 301) == RunVerdict::accepted);
  CHECK(call_as_copy(1100, 302) == RunVerdict::accepted);
  CHECK(call_as_copy(1200, 303) == RunVerdict::accepted);
  CHECK(table.call(1300, original_run) == RunVerdict::accepted);
  // Of two runs that only begin neither ends the other.
  CHECK(call_as_copy(9000, 304) == RunVerdict::accepted);
  CHECK(call_as_copy(9100, 305) == RunVerdict::accepted);
  CHECK(call_as_copy(9200, 304) == RunVerdict::accepted);
}
