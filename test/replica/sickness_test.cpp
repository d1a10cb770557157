// SicknessFsm: several of them on a network whose delays, and whose processes' pauses, each test sets.
#include "replica/sickness_fsm.hpp"

#include <functional>

#include "base/rng.hpp"
#include "catch.hpp"

namespace whitewater::replica {
namespace {

using base::milliseconds;
using base::seconds;
using base::Symptom;
using core::NodeId;
using Symptoms = std::vector<Symptom>;

constexpr base::Duration lost = seconds(1'000'000);
constexpr Symptom well = Symptom::none;

// Member 0 leads at first. A hand-over succeeds at once.
struct Ward {
  explicit Ward(std::size_t count = 3) : own(count), inboxes(count), ever_sick(count) {
    for (std::size_t i = 0; i < count; ++i) {
      configuration.voters.push_back({NodeId(i + 1), "m"});
      members.emplace_back(NodeId(i + 1), milliseconds(100), seconds(1));
    }
  }

  void run(base::Duration time) {
    for (const base::Instant end = now + time; now < end; now = now + milliseconds(1)) {
      for (std::size_t i = 0; i < members.size(); ++i) {
        if (runs(i)) step(i);
      }
    }
  }
  void step(std::size_t i) {
    for (auto& inbox = inboxes[i]; !inbox.empty() && inbox.begin()->first <= now; inbox.erase(inbox.begin())) {
      members[i].on_message(now, inbox.begin()->second);
    }
    if (now >= ticks[i]) {
      ticks[i] = now + milliseconds(25);
      own[i].leader = NodeId(leader + 1);
      members[i].on_tick(now, configuration, own[i]);
      if (members[i].symptom() != well) ever_sick[i] = members[i].symptom();
      maybe_hand_over(i);
    }
    for (core::Message& message : members[i].take_messages()) {
      const std::size_t to = message.to.value - 1;
      ++sent;
      if (const base::Duration time = delay(i, to); time != lost) inboxes[to].emplace(now + time, std::move(message));
    }
  }
  void maybe_hand_over(std::size_t i) {
    for (const auto& successors : members[i].successors(now)) {
      if (successors.empty()) continue;
      members[i].on_hand_over(now);
      leader = successors.begin()->value - 1;
      return hand_overs.push_back(now);
    }
  }
  void slow_links_of(std::size_t member, base::Duration time) {
    delay = [=](std::size_t from, std::size_t to) { return from == member || to == member ? time : base::Duration(0); };
  }
  // It runs for `running` in each `period`.
  [[nodiscard]] bool is_within(int running_ms, int period_ms, int phase_ms = 0) const {
    return (now.since_start / milliseconds(1) + phase_ms) % period_ms < running_ms;
  }
  [[nodiscard]] Symptoms symptoms() const {
    Symptoms all;
    for (const SicknessFsm& member : members) all.push_back(member.symptom());
    return all;
  }

  base::Instant now{seconds(1000)};
  core::Configuration configuration;
  std::vector<SicknessFsm> members;
  std::vector<OwnState> own;
  std::vector<std::multimap<base::Instant, core::Message>> inboxes;
  std::map<std::size_t, base::Instant> ticks;
  std::function<base::Duration(std::size_t, std::size_t)> delay = [](auto, auto) { return base::Duration(0); };
  std::function<bool(std::size_t)> runs = [](auto) { return true; };
  std::size_t leader = 0;
  std::vector<base::Instant> hand_overs;
  Symptoms ever_sick;
  std::size_t sent = 0;
};

TEST_CASE("a throttled leader hands over within four seconds, wherever its periods begin") {
  for (int phase = 0; phase < 100; phase += 7) {
    Ward ward;
    ward.run(seconds(3));
    ward.runs = [&](std::size_t i) { return i != 0 || ward.is_within(10, 100, phase); };
    ward.run(seconds(4));
    INFO(phase);
    CHECK(ward.hand_overs.size() == 1);
    CHECK(ward.ever_sick == Symptoms{Symptom::slow, well, well});
  }
}

TEST_CASE("a leader that pauses again and again, or has slow links, hands over once, and is well again later") {
  Ward ward(GENERATE(3, 5));
  ward.run(seconds(3));
  if (GENERATE(true, false)) {
    ward.runs = [&](std::size_t i) { return i != 0 || ward.is_within(200, 900); };
  } else {
    ward.slow_links_of(0, milliseconds(100));
  }
  ward.run(seconds(4));
  CHECK(ward.hand_overs.size() == 1);
  ward.run(seconds(300));
  CHECK(ward.hand_overs.size() == 1);
  CHECK(ward.members[1].symptom_of(NodeId(1)) == Symptom::slow);
  CHECK(std::ranges::count(ward.ever_sick, well) == std::ssize(ward.members) - 1);
  ward.runs = [](auto) { return true; };
  ward.slow_links_of(0, {});
  ward.run(seconds(3));
  CHECK(ward.members[0].symptom() == Symptom::slow);
  ward.run(seconds(4));
  CHECK(ward.members[0].symptom() == well);
}

TEST_CASE("S161: a member learns from a peer that a member behind a cut link still runs") {
  Ward ward(GENERATE(3, 5));
  ward.run(seconds(3));
  ward.delay = [](std::size_t from, std::size_t to) {
    return std::min(from, to) == 0 && std::max(from, to) == 2 ? lost : base::Duration(0);
  };
  ward.run(seconds(3));
  CHECK(ward.members[0].reaches(NodeId(2), NodeId(3)));
  CHECK_FALSE(ward.members[0].reaches(NodeId(3), NodeId(2)));
}

TEST_CASE("S162: no peer seems to reach a member that is down, however slow or isolated that peer is") {
  const auto [count, link_ms] =
      GENERATE(std::pair(3UL, 0), std::pair(3UL, 40), std::pair(3UL, 150), std::pair(3UL, 400), std::pair(5UL, 0));
  Ward ward(count);
  ward.run(seconds(3));
  // Member 1 reaches only member 0, which is no majority of five.
  ward.runs = [](std::size_t i) { return i != 2; };
  ward.delay = [time = milliseconds(link_ms)](std::size_t from, std::size_t to) {
    return from + to == 1 ? time : from == 1 || to == 1 ? lost : base::Duration(0);
  };
  // A leader resigns only after three seconds in which the others could go on.
  ward.run(seconds(2));
  for (int step = 0; step < 200; ++step) {
    ward.run(milliseconds(100));
    INFO(count << " members, " << link_ms << " ms, step " << step);
    REQUIRE_FALSE(ward.members[0].reaches(NodeId(2), NodeId(3)));
  }
}

TEST_CASE("a leader that has resigned is sick for a minute, and for twice as long after the next time") {
  Ward ward;
  for (const int lasting : {60, 120}) {
    ward.run(seconds(3));
    ward.members[2].on_resigned(ward.now);
    ward.run(seconds(lasting - 1));
    CHECK(ward.members[0].symptom_of(NodeId(3)) == Symptom::entries_lost);
    CHECK(ward.members[0].healthy_peers() == 1);
    ward.run(seconds(2));
    CHECK(ward.symptoms() == Symptoms{well, well, well});
  }
}

TEST_CASE("S131: what slows all members makes none sick") {
  Ward ward(GENERATE(3, 5));
  base::Rng rng(1);
  ward.run(seconds(3));
  SECTION("slow links") {
    ward.delay = [&](auto, auto) { return milliseconds(rng.in_range(50, 150)); };
  }
  SECTION("throttled processes") {
    ward.runs = [&](std::size_t i) { return ward.is_within(10, 97 + 2 * static_cast<int>(i)); };
  }
  SECTION("a machine that pauses") {
    ward.runs = [&](auto) { return ward.is_within(200, 3000); };
  }
  SECTION("disks that stand still") {
    for (OwnState& own : ward.own) own.write_age = own.lag = seconds(3);
  }
  ward.run(seconds(120));
  CHECK(ward.ever_sick == Symptoms(ward.members.size(), well));
  CHECK(ward.hand_overs.empty());
}

TEST_CASE("S132: a leader in a far zone stays, also when it has come there by a restart") {
  Ward ward;
  if (GENERATE(true, false)) {
    ward.run(seconds(5));
    ward.members[0] = SicknessFsm(NodeId(1), milliseconds(100), seconds(1));
  }
  ward.slow_links_of(0, milliseconds(45));
  ward.run(seconds(60));
  CHECK(ward.ever_sick == Symptoms(3, well));
  ward.slow_links_of(0, milliseconds(145));
  ward.run(seconds(4));
  CHECK(ward.hand_overs.size() == 1);
}

TEST_CASE("S132: single long pauses, and the delays of a busy leader, cause no change") {
  Ward ward;
  ward.run(seconds(3));
  SECTION("pauses") {
    ward.runs = [&](std::size_t i) { return i != 0 || ward.is_within(4100, 5000); };
  }
  SECTION("work") {
    ward.own[0].is_busy = true;
    ward.runs = [&](std::size_t i) { return i != 0 || ward.is_within(2, 83); };
  }
  ward.run(seconds(120));
  CHECK(ward.ever_sick == Symptoms(3, well));
}

TEST_CASE("S133: where the sickness follows the leadership, hand-overs become rare") {
  Ward ward;
  ward.run(seconds(3));
  ward.runs = [&](std::size_t i) { return i != ward.leader || ward.is_within(10, 100); };
  ward.run(seconds(400));
  REQUIRE(ward.hand_overs.size() == 6);
  for (std::size_t i = 1; i < ward.hand_overs.size(); ++i) {
    CHECK(ward.hand_overs[i] - ward.hand_overs[i - 1] >= seconds(5 << i));
  }
}

TEST_CASE("a sick leader hands over into the preferred zone") {
  Ward ward;
  ward.own[0].is_in_preferred_zone = ward.own[2].is_in_preferred_zone = true;
  ward.run(seconds(3));
  ward.slow_links_of(0, milliseconds(100));
  ward.run(seconds(4));
  CHECK(ward.leader == 2);
}

TEST_CASE("one follower alone deposes nobody: the bad link is its own symptom") {
  Ward ward;
  ward.run(seconds(3));
  const base::Duration time = GENERATE(base::Duration(milliseconds(100)), lost);
  ward.delay = [=](std::size_t from, std::size_t to) { return from + to == 1 ? time : base::Duration(0); };
  ward.run(seconds(10));
  CHECK(ward.symptoms() == Symptoms{well, time == lost ? Symptom::cut_off : Symptom::slow_link, well});
  CHECK(ward.hand_overs.empty());
}

TEST_CASE(
    "a member that is cut off knows it after an election time-out, in either direction, and is well at once afterwards") {
  Ward ward;
  ward.run(seconds(3));
  const bool hears = GENERATE(true, false);
  ward.delay = [=](std::size_t from, std::size_t to) { return (hears ? from : to) == 2 ? lost : base::Duration(0); };
  ward.run(milliseconds(900));
  CHECK(ward.symptoms() == Symptoms(3, well));
  ward.run(milliseconds(700));
  CHECK(ward.symptoms() == Symptoms{well, well, Symptom::cut_off});
  ward.slow_links_of(2, {});
  ward.run(milliseconds(200));
  CHECK(ward.members[2].symptom() != Symptom::cut_off);
  ward.run(seconds(7));
  CHECK(ward.symptoms() == Symptoms(3, well));
}

TEST_CASE("a member that is away makes nobody sick and costs no further pulses, nor is it sick when it is back") {
  Ward ward;
  ward.run(seconds(3));
  ward.runs = [](std::size_t i) { return i != 2; };
  ward.slow_links_of(2, lost);
  ward.run(seconds(5));
  ward.sent = 0;
  ward.run(seconds(10));
  CHECK(ward.sent < 150);
  ward.runs = [](auto) { return true; };
  ward.slow_links_of(2, {});
  ward.run(seconds(10));
  CHECK(ward.ever_sick == Symptoms(3, well));
}

TEST_CASE("a disk that stands still and a store that is behind are symptoms, once the member has caught up") {
  Ward ward;
  const bool is_disk = GENERATE(true, false);
  (is_disk ? ward.own[1].write_age : ward.own[1].lag) = seconds(1);
  ward.own[1].has_caught_up = false;
  ward.run(seconds(3));
  CHECK(ward.ever_sick == Symptoms(3, well));
  ward.own[1].has_caught_up = true;
  ward.run(seconds(2));
  CHECK(ward.symptoms() == Symptoms{well, is_disk ? Symptom::disk_stalled : Symptom::behind, well});
  CHECK(ward.members[0].sick_peers() == std::set{NodeId(2)});
}

}  // namespace
}  // namespace whitewater::replica
