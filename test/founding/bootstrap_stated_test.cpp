#include "bootstrap_bench.hpp"
#include "bootstrap_env.hpp"

using namespace whitewater;
using namespace whitewater::founding;

// The number of founders that comes from elsewhere than the options at the start: from the own StatefulSet, from a
// peers file, from options that change while the member runs.

namespace {

Bench without_count(std::uint32_t ordinal) {
  Bench bench(ordinal, 0);
  bench.options.poll_max = seconds(1);
  bench.start();
  return bench;
}

// A peer that has read the same number.
PeerInfo stated(const Bench& bench, std::uint32_t ordinal, std::uint32_t expect) {
  auto info = bench.peer(ordinal);
  info.expect = expect;
  info.observed_hash = 0;
  return info;
}

}  // namespace

TEST_CASE("the StatefulSet's replicas are the number of founders, and nothing has to settle for ten seconds",
          "[bootstrap]") {
  auto bench = without_count(0);
  REQUIRE(bench.fsm->on_expect_stated(bench.now, 3));
  REQUIRE_FALSE(bench.fsm->status().is_inferred);
  const auto begin = bench.now;
  while (bench.all<Persist>().empty()) {
    REQUIRE(bench.now - begin < seconds(5));
    bench.round({stated(bench, 1, 3), stated(bench, 2, 3)});
  }
}

TEST_CASE("with the StatefulSet's replicas known a set that is too small founds nothing", "[bootstrap]") {
  auto bench = without_count(0);
  REQUIRE(bench.fsm->on_expect_stated(bench.now, 4));
  for (int i = 0; i < 30; ++i) bench.round({stated(bench, 1, 4), stated(bench, 2, 4)});
  REQUIRE(bench.all<Persist>().empty());
  REQUIRE(bench.reason().find("waiting for 4 peers") == 0);
}

TEST_CASE("the options' number counts for more than the StatefulSet's, and one or none are no number of founders",
          "[bootstrap]") {
  Bench given(0, 3);
  given.start();
  REQUIRE_FALSE(given.fsm->on_expect_stated(given.now, 5));
  auto bench = without_count(0);
  REQUIRE_FALSE(bench.fsm->on_expect_stated(bench.now, 0));
  REQUIRE_FALSE(bench.fsm->on_expect_stated(bench.now, 1));
  REQUIRE_FALSE(bench.fsm->on_expect_stated(bench.now, founders_max + 1));
  REQUIRE(bench.fsm->on_expect_stated(bench.now, 2));
  REQUIRE_FALSE(bench.fsm->on_expect_stated(bench.now, 2));
}

// What was counted while the number was inferred proves nothing about the stated one.
TEST_CASE("an answer to a question from before the number was known is not counted", "[bootstrap]") {
  auto bench = without_count(0);
  bench.now = bench.now + milliseconds(1100);
  bench.fsm->on_tick(bench.now);
  const auto sent = bench.all<SendExchange>();
  REQUIRE_FALSE(sent.empty());
  REQUIRE(bench.fsm->on_expect_stated(bench.now, 3));
  for (const auto& send : sent) {
    bench.fsm->on_reply(
        bench.now, send.id,
        HelloReply{stated(bench, *discovery::ordinal_of(discovery::pod_name_of(send.address.host)), 3)});
  }
  REQUIRE(bench.phase() != BootstrapPhase::settling);
}

// The pods read it one after the other: no reason to call for a person.
TEST_CASE("a member that has read the number waits for one that has not, without an alarm", "[bootstrap]") {
  auto bench = without_count(0);
  REQUIRE(bench.fsm->on_expect_stated(bench.now, 3));
  bench.round({stated(bench, 1, 3), stated(bench, 2, 0)});
  REQUIRE(bench.phase() == BootstrapPhase::looking);
  REQUIRE(bench.reason().find("whitewater-2 is not told how many founders there are") == 0);
  bench.round({stated(bench, 1, 3), stated(bench, 2, 3)});
  REQUIRE(bench.phase() == BootstrapPhase::settling);
}

TEST_CASE(
    "a coordinator takes an inferred set of another size back once the number is known, a follower keeps its promise",
    "[bootstrap]") {
  auto coordinator = without_count(0);
  while (coordinator.fsm->meta().state == MemberState::fresh) {
    coordinator.round({coordinator.peer(1), coordinator.peer(2)});
    for (const auto& action : coordinator.seen) {
      if (!std::holds_alternative<Persist>(action)) continue;
      coordinator.persist();
      break;
    }
    REQUIRE(coordinator.now < base::Instant(seconds(60)));
  }
  REQUIRE(coordinator.fsm->on_expect_stated(coordinator.now, 5));
  REQUIRE_FALSE(coordinator.fsm->on_expect_stated(coordinator.now, 5));
  coordinator.round({stated(coordinator, 1, 5), stated(coordinator, 2, 5)});
  REQUIRE(coordinator.persist().state == MemberState::fresh);

  auto follower = without_count(1);
  for (int i = 0; i < 20; ++i) follower.round({follower.peer(0), follower.peer(2)});
  REQUIRE(follower.ask(follower.prepare(follower.set()), true).accepted);
  REQUIRE_FALSE(follower.fsm->on_expect_stated(follower.now, 5));
  REQUIRE(follower.fsm->meta().state == MemberState::prepared);
}

TEST_CASE("five pods that read replicas: 5 found as soon as all five answer", "[bootstrap]") {
  WorldOptions options;
  options.expect = 0;
  options.members = 5;
  options.replicas = 5;
  BootstrapWorld world(options);
  const auto begin = world.now();
  for (std::size_t i = 0; i < 5; ++i) world.start(i);
  REQUIRE(world.run_until_formed(seconds(60)));
  REQUIRE(world.now() - begin < seconds(5));
  for (std::size_t i = 0; i < 5; ++i) REQUIRE(world.member(i).found->configuration.voters.size() == 5);
}

// The peers file of one member was there at its start, that of the other came later.
TEST_CASE("a member takes a late token once, if it has none and has promised no set", "[bootstrap]") {
  Bench bench(0);
  bench.options.token.clear();
  bench.start();
  auto one = bench.peer(1);
  auto two = bench.peer(2);
  one.token = two.token = "t";
  for (int i = 0; i < 3; ++i) bench.round({one, two});
  REQUIRE(bench.phase() == BootstrapPhase::refused);
  REQUIRE_FALSE(bench.fsm->on_token_stated(bench.now, ""));
  REQUIRE(bench.fsm->on_token_stated(bench.now, "t"));
  REQUIRE_FALSE(bench.fsm->on_token_stated(bench.now, "u"));
  for (int i = 0; i < 3 && bench.phase() != BootstrapPhase::preparing; ++i) bench.round({one, two});
  REQUIRE(bench.persist().state == MemberState::prepared);

  Bench follower(1);
  const auto set = follower.set();
  follower.options.token.clear();
  follower.disk = {MemberState::prepared, {}, set_hash(set), encode(set)};
  follower.start();
  REQUIRE_FALSE(follower.fsm->on_token_stated(follower.now, "t"));
  // It was restarted before its file was there, and keeps its promise all the same.
  REQUIRE(follower.ask(follower.prepare(set)).accepted);
}

// A release that was installed with one member and has grown: its first volume is lost, and the other nodes are late.
TEST_CASE("rule 5: a single founder founds nothing alone where the StatefulSet wants more members", "[bootstrap]") {
  Bench bench(0, 1);
  bench.options.single = true;
  bench.options.replicas_wait = seconds(5);
  bench.start();
  bench.peers({0});
  for (int i = 0; i < 2; ++i) bench.round(std::vector<PeerInfo>{});  // the first one still asked the others
  REQUIRE(bench.all<Persist>().empty());
  REQUIRE(bench.reason().find("asking how many members the StatefulSet wants") == 0);
  SECTION("three") {
    REQUIRE(bench.fsm->on_replicas(bench.now, {3}));
    for (int i = 0; i < 100; ++i) bench.round(std::vector<PeerInfo>{});
    REQUIRE(bench.all<Persist>().empty());
    REQUIRE(bench.reason().find("waiting for 3 peers: seen whitewater-0; missing") == 0);
    auto member = member_of(bench.peer(1), 5);
    bench.peers({0, 1});
    bench.round({member});
    REQUIRE(bench.persist().cluster_id == base::ClusterId(5));
  }
  SECTION("one") {
    REQUIRE_FALSE(bench.fsm->on_replicas(bench.now, {1}));
    bench.round(std::vector<PeerInfo>{});
    REQUIRE(bench.persist().state == MemberState::member);
  }
  SECTION("it may not be read") {
    for (int i = 0; i < 5; ++i) bench.round(std::vector<PeerInfo>{});
    REQUIRE(bench.persist().state == MemberState::member);
  }
}

TEST_CASE("rule 5: the StatefulSet raises the options' number of founders and never lowers it", "[bootstrap]") {
  Bench bench(0, 3);
  bench.start();
  REQUIRE_FALSE(bench.fsm->on_replicas(bench.now, {1}));
  REQUIRE_FALSE(bench.fsm->on_replicas(bench.now, {3}));
  REQUIRE(bench.fsm->on_replicas(bench.now, {5}));
  bench.round({stated(bench, 1, 3), stated(bench, 2, 3)});
  REQUIRE(bench.phase() == BootstrapPhase::looking);  // the others have not read it yet
  REQUIRE(bench.fsm->on_replicas(bench.now, {2}));
  bench.round({stated(bench, 1, 3), stated(bench, 2, 3)});
  REQUIRE(bench.phase() == BootstrapPhase::settling);
}

TEST_CASE("a number of founders that is given while the member runs counts at once", "[bootstrap]") {
  Bench bench(0, 1);
  bench.options.single = true;
  bench.start();
  for (int i = 0; i < 3; ++i) bench.round({stated(bench, 1, 1)});  // 2 is known and silent
  REQUIRE(bench.all<Persist>().empty());
  REQUIRE_FALSE(bench.fsm->on_expect_given(bench.now, 0, false));
  REQUIRE_FALSE(bench.fsm->on_expect_given(bench.now, founders_max + 1, false));
  REQUIRE(bench.fsm->on_expect_given(bench.now, 3, false));
  REQUIRE_FALSE(bench.fsm->on_expect_given(bench.now, 3, false));
  for (int i = 0; i < 3 && bench.phase() != BootstrapPhase::preparing; ++i) {
    bench.round({stated(bench, 1, 3), stated(bench, 2, 3)});
  }
  REQUIRE(decode_founder_set(bench.persist().founders)->founders.size() == 3);
}

TEST_CASE(
    "rule 6: a coordinator takes its set back for a new number, a follower keeps its promise and takes it once free",
    "[bootstrap]") {
  Bench coordinator(0);
  const auto set = coordinator.set();
  coordinator.disk = {MemberState::prepared, {}, set_hash(set), encode(set)};
  coordinator.start();
  REQUIRE(coordinator.fsm->on_expect_given(coordinator.now, 5, false));
  coordinator.round({stated(coordinator, 1, 5), stated(coordinator, 2, 5)});
  REQUIRE(coordinator.persist().state == MemberState::fresh);

  Bench follower(1);
  follower.disk = coordinator.disk = {MemberState::prepared, {}, set_hash(set), encode(set)};
  follower.start();
  REQUIRE_FALSE(follower.fsm->on_expect_given(follower.now, 5, false));
  REQUIRE(follower.fsm->meta().state == MemberState::prepared);
  REQUIRE(follower.ask(Abort{base::NodeId(100), base::NodeId(101), set_hash(set), set.attempt}, true).accepted);
  follower.round({stated(follower, 0, 5), stated(follower, 2, 5)});
  REQUIRE(follower.reason().find("waiting for 5 peers") == 0);
}

TEST_CASE("all founders of a cluster, and members that join it later, know when it was founded", "[bootstrap]") {
  constexpr std::uint32_t today = 1'800'000'000;
  Bench coordinator(0);
  coordinator.options.unix_seconds = today;
  coordinator.start();
  for (int i = 0; i < 2; ++i) coordinator.round({coordinator.peer(1), coordinator.peer(2)});
  const auto set = *decode_founder_set(coordinator.persist().founders);
  REQUIRE(founding_time(set) == today + 2);  // two rounds later

  Bench follower(1);
  follower.start();
  REQUIRE(follower.ask(follower.prepare(set), true).accepted);
  REQUIRE(follower.ask(Commit{base::NodeId(100), base::NodeId(101), set_hash(set), cluster_id_of(set)}, true).accepted);
  REQUIRE(follower.disk.founded_at == today + 2);

  follower.fsm->on_request(follower.now, 1, Hello{follower.peer(4)});
  const auto witness = std::get<HelloReply>(follower.all<SendReply>().front().reply).info;
  REQUIRE(witness.cluster == ClusterFacts{true, false, today + 2});
  Bench joiner(4);
  joiner.start();
  joiner.round({witness});
  REQUIRE(joiner.persist().founded_at == today + 2);
}

TEST_CASE("a set that an earlier version has prepared does not say when", "[bootstrap]") {
  REQUIRE(founding_time(Bench(0).set()) == 0);
}

TEST_CASE("nothing is founded with a member that only joins, whether it would coordinate or follow", "[bootstrap]") {
  BootstrapWorld world({});
  world.member(GENERATE(0U, 2U)).options.join_only = true;
  for (std::size_t i = 0; i < world.size(); ++i) world.start(i);
  world.run_for(seconds(60));
  for (std::size_t i = 0; i < world.size(); ++i) CHECK(world.member(i).disk.cluster_id.is_zero());
}
