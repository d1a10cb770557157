// How a member learns that its cluster has removed it, and when it must not believe so.
#include "cluster/removal_fsm.hpp"

#include "catch.hpp"
#include "core/solo_env.hpp"

namespace whitewater::cluster {
namespace {

using core::test::make_configuration;
using core::test::make_log;
using core::test::SoloEnv;
using core::test::SoloStart;

CommittedMembers told(std::uint64_t from, std::uint64_t commit, const std::vector<std::uint64_t>& members) {
  return {core::NodeId(from), "member-" + std::to_string(from), core::Index(commit),
          make_configuration(members).members()};
}

// Member 9 with three entries of the cluster of 1, 2 and 3, which does not name it.
struct Unnamed {
  SoloEnv env{start()};
  RemovalFsm fsm;
  base::Instant now;

  Unnamed() { fsm.on_base(env.node, env.node.committed_configuration()); }

  static SoloStart start() {
    SoloStart start;
    start.id = 9;
    start.log = make_log({1, 1, 1});
    start.applied = 3;
    return start;
  }

  void look(base::Duration time, base::Duration step = base::milliseconds(100)) {
    for (const base::Instant end = now + time; now < end; now = now + step) fsm.on_look(now, env.node);
  }
  void hear(const CommittedMembers& from) { fsm.on_told(now, env.node, from); }
};

}  // namespace

TEST_CASE(
    "0009: a member that was removed, and added again before it held an entry, applies the old removal and stays") {
  SoloEnv env({.configuration = make_configuration({2, 3}), .hard_state = {}, .log = {}});
  RemovalFsm fsm;
  fsm.on_base(env.node, make_configuration({1, 2, 3}));
  const bool has_leader = GENERATE(false, true);
  if (has_leader) env.receive(2, 1, core::Heartbeat{core::Index(0), 1, core::Index(0), core::Index(9), {}});
  fsm.on_applied(env.node, make_configuration({2, 3}));
  CHECK(fsm.how().empty());
}

TEST_CASE("0009: a candidate whose log adds it again applies the old removal and stays") {
  SoloEnv env({.hard_state = {core::Term(1), core::NodeId(1)}, .log = {}});
  RemovalFsm fsm;
  fsm.on_base(env.node, make_configuration({1, 2, 3}));
  fsm.on_applied(env.node, make_configuration({2, 3}));
  CHECK(fsm.how().empty());
}

TEST_CASE("0009: a leader that applies its removal knows of it, and a joint configuration removes nobody") {
  SoloEnv env(
      {.configuration = make_configuration({2, 3, 4}), .hard_state = {core::Term(1), core::NodeId(1)}, .log = {}});
  RemovalFsm fsm;
  fsm.on_base(env.node, make_configuration({1, 2, 3}));
  fsm.on_applied(env.node, make_configuration({2, 3, 4}, {1, 2, 3}));
  CHECK(fsm.how().empty());
  fsm.on_applied(env.node, make_configuration({2, 3, 4}));
  CHECK(fsm.how() == "it is in the log");
}

TEST_CASE("0009: a member that was away learns of its removal from a member that has committed as much") {
  SoloEnv env;
  env.receive(2, 1, core::AppendRequest{core::Index(0), core::Term(0), core::Index(0), make_log({1, 1})});
  RemovalFsm fsm;
  fsm.on_told(env.now, env.node, told(2, 9, {1, 2, 3}));
  CHECK(fsm.how().empty());
  fsm.on_told(env.now, env.node, told(2, 9, {}));  // it waits to be added itself
  CHECK(fsm.how().empty());
  fsm.on_told(env.now, env.node, told(2, 9, {2, 3}));
  CHECK(fsm.how() == "member-2 says so");
}

TEST_CASE("0009: a new member is not removed by a member that has not committed its addition yet") {
  SoloStart start;
  start.id = 4;
  start.log = make_log({1, 1});
  start.log.push_back(core::test::make_configuration_entry(1, 3, make_configuration({1, 2, 3}, {}, {4})));
  const SoloEnv env(start);
  RemovalFsm fsm;
  fsm.on_told(env.now, env.node, told(2, 2, {1, 2, 3}));
  CHECK(fsm.how().empty());
  fsm.on_told(env.now, env.node, told(2, 4, {1, 2, 3}));
  CHECK(fsm.how() == "member-2 says so");
}

TEST_CASE("0009: a member with entries that no configuration names begins anew when no leader calls it") {
  // Intent: the entry that added it was lost with its leader, and nobody takes in a member that holds entries.
  Unnamed member;
  member.look(base::seconds(9));
  member.hear(told(1, 5, {1, 2, 3}));
  member.hear(told(2, 5, {1, 2, 3}));
  CHECK(member.fsm.how().empty());
  member.look(base::seconds(2));
  SECTION("most members are there") {
    member.hear(told(2, 5, {1, 2, 3}));
    CHECK(member.fsm.how() == "member-2 says so");
  }
  SECTION("one of them names it") {
    member.hear(told(2, 5, {1, 2, 3, 9}));
    CHECK(member.fsm.how().empty());
  }
  SECTION("the one that answers is behind") {
    member.hear(told(2, 2, {1, 2, 3}));
    CHECK(member.fsm.how().empty());
  }
}

TEST_CASE("0009: a new member whose addition may be on its way does not take itself for removed") {
  Unnamed member;
  SECTION("a leader calls it") {
    member.look(base::seconds(1));
    member.env.receive(1, 1, core::Heartbeat{core::Index(0), 1, core::Index(0), core::Index(3), {}});
    member.look(base::seconds(20));
    member.hear(told(1, 5, {1, 2, 3}));
    member.hear(told(2, 5, {1, 2, 3}));
  }
  SECTION("too few members answer for a leader") {
    member.look(base::seconds(20));
    member.hear(told(1, 5, {1, 2, 3}));
    member.hear(told(1, 5, {1, 2, 3}));
  }
  SECTION("this process was suspended") {
    member.look(base::seconds(5));
    member.now = member.now + base::seconds(20);
    member.look(base::seconds(1));
    member.hear(told(1, 5, {1, 2, 3}));
    member.hear(told(2, 5, {1, 2, 3}));
  }
  CHECK(member.fsm.how().empty());
}

TEST_CASE("0009: a member without entries waits to be added, for however long") {
  SoloStart start;
  start.id = 9;
  start.configuration = {};
  SoloEnv env(start);
  RemovalFsm fsm;
  for (base::Instant now; now < base::Instant(base::seconds(60)); now = now + base::milliseconds(100)) {
    fsm.on_look(now, env.node);
    fsm.on_told(now, env.node, told(1, 5, {1, 2, 3}));
    fsm.on_told(now, env.node, told(2, 5, {1, 2, 3}));
  }
  CHECK(fsm.how().empty());
}

}  // namespace whitewater::cluster
