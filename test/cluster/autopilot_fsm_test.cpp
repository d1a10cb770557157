// AutopilotFsm against a leader whose followers the test plays: which members it proposes to add, promote or remove,
// and when it proposes nothing.
#include "cluster/autopilot_fsm.hpp"

#include <map>

#include "catch.hpp"
#include "core/solo_env.hpp"

namespace whitewater::cluster {
namespace {

using base::seconds;
using core::ChangeKind;
using core::Configuration;
using core::Member;
using core::test::SoloEnv;

// "ww-3.svc:1" has the place "ww-3".
std::string slot_of(const std::string& address) { return address.substr(0, address.find_first_of(".:")); }

Member member(std::uint64_t id, const std::string& name) { return {base::NodeId(id), name + ".svc:8090"}; }

Configuration configuration(const std::vector<std::uint64_t>& voters, const std::vector<std::uint64_t>& learners = {}) {
  Configuration c;
  for (const auto id : voters) c.voters.push_back(member(id, "ww-" + std::to_string(id)));
  for (const auto id : learners) c.learners.push_back(member(id, "ww-" + std::to_string(id)));
  return c;
}

// Member 1 leads; the others are heard from and hold everything, but for those that are told to be silent.
class AutopilotEnv {
 public:
  explicit AutopilotEnv(Configuration start, AutopilotOptions options = {})
      : solo({.id = 1, .configuration = std::move(start), .hard_state = {}, .log = {}}), fsm(options, slot_of) {
    solo.become_leader();
    hear();
    REQUIRE(solo.node.has_committed_in_term());
  }

  void hear() {
    for (const Member& one : solo.node.configuration().members()) {
      if (one.id != solo.node.id() && !silent.contains(one.id.value)) solo.acknowledge(one.id.value);
    }
    solo.persist_all();
  }

  // Time passes in steps of half a second; what the autopilot wants first is returned, and not carried out.
  std::optional<AutopilotDecision> run(base::Duration time) {
    for (base::Duration passed{0}; passed < time; passed += step) {
      solo.tick(step);
      hear();
      REQUIRE(solo.node.role() == core::Role::leader);
      for (const Member& joiner : joiners) fsm.on_joiner(solo.now, joiner);
      if (auto wanted = fsm.decide(solo.now, solo.node)) return wanted;
    }
    return std::nullopt;
  }
  // The same, carried out and committed.
  std::optional<AutopilotDecision> run_and_do(base::Duration time) {
    auto wanted = run(time);
    if (!wanted) return wanted;
    REQUIRE(solo.node.on_propose_change(solo.now, {}, wanted->change));
    for (int i = 0; i < 3; ++i) {
      solo.take();
      solo.persist_all();
      hear();
      solo.tick(base::milliseconds(1));
    }
    REQUIRE_FALSE(solo.node.has_uncommitted_change());
    REQUIRE_FALSE(solo.node.configuration().is_joint());
    return wanted;
  }
  void depart(std::uint64_t id, bool is_for_good = false) {
    fsm.on_departure({base::NodeId(id), base::Incarnation(1), is_for_good});
  }

  static constexpr base::Duration step = base::milliseconds(500);
  SoloEnv solo;
  AutopilotFsm fsm;
  std::set<std::uint64_t> silent;
  std::vector<Member> joiners;
};

void check_change(const std::optional<AutopilotDecision>& wanted, MembershipEventKind kind,
                  const std::vector<std::pair<ChangeKind, std::uint64_t>>& changes) {
  REQUIRE(wanted.has_value());
  CHECK(wanted->kind == kind);
  CHECK_FALSE(wanted->change.reason.empty());
  std::vector<std::pair<ChangeKind, std::uint64_t>> got;
  for (const auto& one : wanted->change.changes) got.emplace_back(one.kind, one.member.id.value);
  CHECK(got == changes);
}

TEST_CASE("a cluster whose members all answer is not changed") {
  AutopilotEnv env(configuration({1, 2, 3}));
  CHECK_FALSE(env.run(seconds(30)).has_value());
}

TEST_CASE("S174: the configuration gets the address at which a member runs now") {
  AutopilotEnv env(configuration({1, 2, 3}, {4}));
  std::map<std::uint64_t, std::string> moved;
  env.fsm.set_directory({.name_of = {}, .address_of = [&](const Member& one) { return moved[one.id.value]; }});
  SECTION("of the leader itself, whose place a new disk can then take") {
    moved[1] = "ww-9.svc:8090";
    check_change(env.run_and_do(seconds(1)), MembershipEventKind::readdress, {{ChangeKind::readdress, 1}});
    CHECK(env.solo.node.configuration().find(base::NodeId(1))->name == moved[1]);
  }
  SECTION("not of a member that does not answer") {
    env.silent = {2};
    CHECK_FALSE(env.run(seconds(3)).has_value());
    moved[2] = "ww-9.svc:8090";
  }
  SECTION("not of a learner that would take the place of a voter") { moved[4] = "ww-2.svc:8090"; }
  CHECK_FALSE(env.run(seconds(5)).has_value());
}

TEST_CASE("S174: a new member takes the vote of a silent member with its name, whatever their addresses are") {
  const bool is_manual = GENERATE(false, true);
  AutopilotEnv env(configuration({1, 2, 3}, {4}), {.is_manual = is_manual});
  env.fsm.set_directory({.name_of = [](base::NodeId id) { return id.value >= 3 ? "third" : ""; }, .address_of = {}});
  env.depart(3);  // It may only be restarting.
  CHECK_FALSE(env.run(seconds(15)).has_value());
  env.silent = {3};
  const auto wanted = env.run(seconds(15));
  if (is_manual) {
    CHECK_FALSE(wanted.has_value());
  } else {
    check_change(wanted, MembershipEventKind::replace, {{ChangeKind::remove, 3}, {ChangeKind::promote, 4}});
  }
}

TEST_CASE("S174: a replacement gets no vote beside its predecessor, and a learner that it has succeeded is removed") {
  AutopilotEnv env(configuration({1, 2, 3}, {4, 5}));
  env.fsm.set_directory(
      {.name_of = [](base::NodeId id) { return id.value == 3 || id.value == 4 ? "third" : ""; }, .address_of = {}});
  CHECK_FALSE(env.run(seconds(25)).has_value());
  env.silent = {4};
  check_change(env.run(seconds(15)), MembershipEventKind::replace, {{ChangeKind::remove, 4}});
}

TEST_CASE("where addresses are no places, a learner takes the vote of a voter that is away, which stays a member") {
  Configuration members = configuration({1, 2, 3}, {4});
  members.learners.front().name = members.voters[1].name;  // The address was used again.
  AutopilotEnv env(members, {.dead_server_timeout = seconds(60), .is_anonymous = true});
  CHECK_FALSE(env.run(seconds(15)).has_value());
  env.silent = {3};
  check_change(env.run_and_do(seconds(15)), MembershipEventKind::replace,
               {{ChangeKind::demote, 3}, {ChangeKind::promote, 4}});
  check_change(env.run(seconds(60)), MembershipEventKind::remove_dead, {{ChangeKind::remove, 3}});
}

TEST_CASE("S170: a member that holds another history is not removed for its silence") {
  AutopilotEnv env(configuration({1, 2, 3}, {4}), {.dead_server_timeout = seconds(15)});
  core::Testimony other;
  other.lineage = {{{core::Index(1), core::Index(9), core::Term(7)}}, core::Index(9)};
  env.solo.node.on_told(env.solo.now, base::NodeId(4), other);
  CHECK_FALSE(env.run(seconds(30)).has_value());
}

TEST_CASE("S173: nobody joins a single member whose store is damaged, and the log says why") {
  AutopilotEnv env(configuration({1}));
  env.solo.node.set_lone_damage(true);
  env.joiners = {member(2, "ww-2")};
  CHECK_FALSE(env.run(seconds(5)).has_value());
  CHECK(env.fsm.warning().find("store is damaged") != std::string::npos);
}

TEST_CASE("with manual membership nobody joins, gains or loses a vote, or leaves without a command") {
  AutopilotEnv env(configuration({1, 2, 3, 4, 5}, {6, 7, 8}), {.dead_server_timeout = seconds(15), .is_manual = true});
  env.joiners = {member(9, "ww-9")};
  env.silent = {4, 5, 8};
  env.depart(4);
  env.depart(5);
  env.fsm.on_places({"ww-1", "ww-2", "ww-3"});
  CHECK_FALSE(env.run(seconds(40)).has_value());
  CHECK_FALSE(env.fsm.gives_up_at(env.solo.now, env.solo.node, base::NodeId(8)).has_value());
}

TEST_CASE("with manual membership a member that was added as a voter votes once it is in step, also as the second") {
  AutopilotEnv env(configuration({1}), {.is_manual = true});
  env.silent = {2};
  REQUIRE(env.solo.node.on_propose_change(env.solo.now, {}, {{{ChangeKind::add_learner, member(2, "ww-2")}}, "x"}));
  env.solo.take();
  env.fsm.on_added_as_voters({base::NodeId(2)});
  CHECK_FALSE(env.run(seconds(20)).has_value());
  env.silent = {};
  check_change(env.run(seconds(2)), MembershipEventKind::promote, {{ChangeKind::promote, 2}});
}

TEST_CASE("who asks to join becomes a learner, one at a time") {
  AutopilotEnv env(configuration({1, 2, 3}));
  env.joiners = {member(4, "ww-4"), member(5, "ww-5")};
  env.silent = {};
  check_change(env.run(seconds(2)), MembershipEventKind::join, {{ChangeKind::add_learner, 4}});
  SECTION("the second one waits while the first is behind") {
    REQUIRE(env.solo.node.on_propose_change(env.solo.now, {}, {{{ChangeKind::add_learner, member(4, "ww-4")}}, "x"}));
    env.silent = {4};  // heard of at first, but it holds nothing
    env.solo.take();
    env.solo.persist_all();
    env.hear();
    CHECK_FALSE(env.run(seconds(3)).has_value());
    env.silent = {};
    check_change(env.run(seconds(3)), MembershipEventKind::join, {{ChangeKind::add_learner, 5}});
  }
}

TEST_CASE("a learner that has left a moment ago is not waited for") {
  AutopilotEnv env(configuration({1, 2, 3}));
  env.joiners = {member(4, "ww-4")};
  REQUIRE(env.run_and_do(seconds(1)).has_value());
  env.silent = {4};
  env.solo.node.on_peer_connected(base::NodeId(4));  // what it holds is not known any more
  env.depart(4);
  env.joiners = {member(5, "ww-5")};
  check_change(env.run(seconds(1)), MembershipEventKind::join, {{ChangeKind::add_learner, 5}});
}

TEST_CASE("a joiner that is not heard any more is not added") {
  AutopilotEnv env(configuration({1, 2, 3}));
  env.fsm.on_joiner(env.solo.now, member(4, "ww-4"));
  for (int i = 0; i < 12; ++i) {
    env.solo.tick(AutopilotEnv::step);
    env.hear();
  }
  CHECK_FALSE(env.fsm.decide(env.solo.now, env.solo.node).has_value());
}

TEST_CASE("who was taken in and removed at once is not taken in again by what was heard before") {
  AutopilotEnv env(configuration({1, 2, 3}));
  env.fsm.on_joiner(env.solo.now, member(4, "ww-4"));
  env.solo.tick(base::milliseconds(10));
  CHECK(env.fsm.decide(env.solo.now, env.solo.node).has_value());
  CHECK_FALSE(env.fsm.decide(env.solo.now, env.solo.node).has_value());
}

TEST_CASE("a member that another leader has added and removed is not added again by the next leader") {
  SoloEnv env({.id = 1, .configuration = configuration({1, 2, 3}), .hard_state = {}, .log = {}});
  AutopilotFsm fsm({}, slot_of);
  fsm.on_joiner(env.now, member(4, "ww-4"));
  const auto append = [&](std::uint64_t index, const Configuration& value) {
    const core::Index previous(index - 1);
    env.receive(2, 1,
                core::AppendRequest{previous,
                                    core::Term(index == 1 ? 0 : 1),
                                    core::Index(index),
                                    {core::test::make_configuration_entry(1, index, value)}});
    env.persist_all();
    CHECK_FALSE(fsm.decide(env.now, env.node).has_value());
  };
  append(1, configuration({1, 2, 3}, {4}));
  append(2, configuration({1, 2, 3}));
  env.become_leader();
  env.acknowledge(2);
  env.acknowledge(3);
  REQUIRE(env.node.has_committed_in_term());
  CHECK_FALSE(fsm.decide(env.now, env.node).has_value());
}

TEST_CASE("learners get votes in pairs, so that the number of voters stays odd") {
  SECTION("one learner beside three voters stays a learner") {
    AutopilotEnv env(configuration({1, 2, 3}, {4}));
    CHECK_FALSE(env.run(seconds(30)).has_value());
  }
  SECTION("two beside three, after the stabilization time") {
    AutopilotEnv env(configuration({1, 2, 3}, {4, 5}));
    CHECK_FALSE(env.run(seconds(9)).has_value());
    check_change(env.run(seconds(3)), MembershipEventKind::promote,
                 {{ChangeKind::promote, 4}, {ChangeKind::promote, 5}});
  }
  SECTION("one beside an even number") {
    AutopilotEnv env(configuration({1, 2, 3, 4}, {5, 6}));
    check_change(env.run(seconds(12)), MembershipEventKind::promote, {{ChangeKind::promote, 5}});
  }
  SECTION("not above the largest number of voters") {
    AutopilotEnv env(configuration({1, 2, 3, 4, 5, 6, 7}, {8, 9}));
    CHECK_FALSE(env.run(seconds(30)).has_value());
  }
  SECTION("a silence begins the time anew") {
    AutopilotEnv env(configuration({1, 2, 3}, {4, 5}));
    CHECK_FALSE(env.run(seconds(4)).has_value());
    env.silent = {5};
    CHECK_FALSE(env.run(seconds(8)).has_value());
    env.silent = {};
    CHECK_FALSE(env.run(seconds(9)).has_value());
    CHECK(env.run(seconds(3)).has_value());
  }
  SECTION("not a member that said good-bye") {
    AutopilotEnv env(configuration({1, 2, 3}, {4, 5}));
    env.depart(5);
    CHECK_FALSE(env.run(seconds(30)).has_value());
  }
}

TEST_CASE("a new disk under an old name takes the vote over, without the number of voters shrinking") {
  AutopilotEnv env(configuration({1, 2, 3}));
  env.joiners = {member(13, "ww-3")};
  SECTION("not while the old one answers: two processes under one name") {
    CHECK_FALSE(env.run(seconds(30)).has_value());
    CHECK(env.fsm.warning().find("two processes run under the name ww-3") != std::string::npos);
  }
  SECTION("the old one silent for long enough") {
    env.silent = {3};
    CHECK_FALSE(env.run(seconds(9)).has_value());
    check_change(env.run_and_do(seconds(3)), MembershipEventKind::join, {{ChangeKind::add_learner, 13}});
    check_change(env.run_and_do(seconds(4)), MembershipEventKind::replace,
                 {{ChangeKind::remove, 3}, {ChangeKind::promote, 13}});
    CHECK(env.solo.node.configuration().voters.size() == 3);
  }
  SECTION("the old one said good-bye: as soon as the new one is in step") {
    env.silent = {3};
    env.depart(3);
    check_change(env.run_and_do(AutopilotEnv::step), MembershipEventKind::join, {{ChangeKind::add_learner, 13}});
    check_change(env.run_and_do(AutopilotEnv::step), MembershipEventKind::replace,
                 {{ChangeKind::remove, 3}, {ChangeKind::promote, 13}});
  }
}

TEST_CASE("stepping aside: one voter away changes nothing, two become learners in one step") {
  AutopilotEnv env(configuration({1, 2, 3, 4, 5, 6, 7}));
  env.depart(7);
  CHECK_FALSE(env.run(seconds(2)).has_value());
  CHECK(env.fsm.may_leave(env.solo.now, base::NodeId(7), env.solo.node));
  env.depart(6);
  CHECK_FALSE(env.fsm.may_leave(env.solo.now, base::NodeId(6), env.solo.node));
  check_change(env.run_and_do(seconds(1)), MembershipEventKind::step_aside,
               {{ChangeKind::demote, 6}, {ChangeKind::demote, 7}});
  CHECK(env.fsm.may_leave(env.solo.now, base::NodeId(6), env.solo.node));
  env.silent = {6, 7};
  env.depart(5);
  CHECK_FALSE(env.run(seconds(2)).has_value());
  env.depart(4);
  check_change(env.run_and_do(seconds(1)), MembershipEventKind::step_aside,
               {{ChangeKind::demote, 4}, {ChangeKind::demote, 5}});
  SECTION("three voters are never given up") {
    env.depart(3);
    env.depart(2);
    CHECK_FALSE(env.run(seconds(2)).has_value());
  }
  SECTION("a member that is back is promoted again") {
    env.silent = {};
    env.fsm.on_heard(base::NodeId(6), base::Incarnation(2));
    env.fsm.on_heard(base::NodeId(7), base::Incarnation(2));
    check_change(env.run(seconds(12)), MembershipEventKind::promote,
                 {{ChangeKind::promote, 6}, {ChangeKind::promote, 7}});
  }
  SECTION("a sign of the run that said good-bye does not bring it back") {
    env.fsm.on_heard(base::NodeId(6), base::Incarnation(1));
    CHECK(env.fsm.departures().size() == 4);
  }
  SECTION("a good-bye that others pass on after the return changes nothing") {
    env.fsm.on_heard(base::NodeId(6), base::Incarnation(2));
    env.depart(6);
    CHECK(env.fsm.departures().size() == 3);
  }
}

TEST_CASE("of more than two that left those step aside who are silent for longest") {
  AutopilotEnv env(configuration({1, 2, 3, 4, 5}));
  env.silent = {4, 5};
  CHECK_FALSE(env.run(seconds(1)).has_value());
  for (const std::uint64_t id : {2, 3, 4, 5}) env.depart(id);
  check_change(env.run(seconds(1)), MembershipEventKind::step_aside,
               {{ChangeKind::demote, 4}, {ChangeKind::demote, 5}});
}

// Only two voters would be left of four, and two survive no failure.
TEST_CASE("of four voters none steps aside") {
  AutopilotEnv env(configuration({1, 2, 3, 4}));
  env.depart(4);
  env.depart(3);
  CHECK_FALSE(env.run(seconds(2)).has_value());
}

// A rolling restart that nothing paces takes the next pod while the last one is still away.
TEST_CASE("a voter whose absence would cost the majority waits until somebody is back") {
  AutopilotEnv env(configuration({1, 2, 3}));
  const auto may_leave = [&](std::uint64_t id) {
    return env.fsm.may_leave(env.solo.now, base::NodeId(id), env.solo.node);
  };
  env.depart(3);
  REQUIRE(may_leave(3));
  env.depart(2);
  CHECK_FALSE(may_leave(2));
  SECTION("the other one, with its disk") {
    env.fsm.on_heard(base::NodeId(3), base::Incarnation(2));
    CHECK(may_leave(2));
  }
  SECTION("the other one's heir, once it votes") {
    env.silent = {3};
    env.joiners = {member(13, "ww-3")};
    REQUIRE(env.run_and_do(seconds(1)).has_value());
    CHECK_FALSE(may_leave(2));
    REQUIRE(env.run_and_do(seconds(1)).has_value());
    CHECK(may_leave(2));
  }
  SECTION("a sign of the old run is no return") {
    env.fsm.on_heard(base::NodeId(3), base::Incarnation(1));
    CHECK_FALSE(may_leave(2));
  }
  SECTION("no member waits when none stays") {
    env.depart(1);
    CHECK(may_leave(2));
    CHECK(may_leave(1));
  }
  SECTION("the leader waits as the others do") {
    env.fsm.on_heard(base::NodeId(2), base::Incarnation(2));
    env.depart(1);
    CHECK_FALSE(may_leave(1));
  }
}

TEST_CASE("of two voters of three that leave at once the first goes and the second waits") {
  AutopilotEnv env(configuration({1, 2, 3}));
  env.depart(2);
  env.depart(3);
  CHECK_FALSE(env.fsm.may_leave(env.solo.now, base::NodeId(2), env.solo.node));
  CHECK(env.fsm.may_leave(env.solo.now, base::NodeId(3), env.solo.node));
  CHECK_FALSE(env.fsm.may_leave(env.solo.now, base::NodeId(2), env.solo.node));
}

TEST_CASE("a voter that is silent without a good-bye counts as away too") {
  AutopilotEnv env(configuration({1, 2, 3}));
  env.silent = {3};
  CHECK_FALSE(env.run(seconds(2)).has_value());
  env.depart(2);
  CHECK_FALSE(env.fsm.may_leave(env.solo.now, base::NodeId(2), env.solo.node));
}

// Member 2 is only late, and not gone. If member 1 left now, and pods had no volumes, the quorum would be lost for
// good.
TEST_CASE("a voter that was silent for an election time-out still stays, so that the others are needed") {
  AutopilotEnv env(configuration({1, 2, 3}));
  env.depart(3);
  env.silent = {2};
  CHECK_FALSE(env.run(base::milliseconds(1500)).has_value());
  env.depart(1);
  CHECK_FALSE(env.fsm.may_leave(env.solo.now, base::NodeId(1), env.solo.node));
}

// At its election a leader counts all members as heard a moment ago, also dead ones.
TEST_CASE("a new leader lets nobody go who leans on members that have not answered it") {
  core::test::SoloEnv solo({.id = 1, .configuration = configuration({1, 2, 3}), .hard_state = {}, .log = {}});
  solo.become_leader();
  solo.acknowledge(2);
  solo.persist_all();
  AutopilotFsm fsm({}, slot_of);
  fsm.on_departure({base::NodeId(2), base::Incarnation(1), false});
  CHECK_FALSE(fsm.may_leave(solo.now, base::NodeId(2), solo.node));
}

TEST_CASE("a voter may leave when the others were no majority even if all came back") {
  AutopilotEnv env(configuration({1, 2}, {3}));
  env.depart(2);
  CHECK(env.fsm.may_leave(env.solo.now, base::NodeId(2), env.solo.node));
  env.depart(3);
  CHECK(env.fsm.may_leave(env.solo.now, base::NodeId(3), env.solo.node));
}

TEST_CASE("a good-bye of a process that is no member is forgotten, also by a follower") {
  AutopilotFsm fsm({}, slot_of);
  const core::test::SoloEnv follower;
  for (std::uint64_t id = 1; id <= core::configuration_members_max; ++id) {
    fsm.on_departure({base::NodeId(1000 + id), base::Incarnation(1), false});
  }
  CHECK_FALSE(fsm.decide(follower.now, follower.node).has_value());
  CHECK(fsm.departures().empty());
  fsm.on_departure({base::NodeId(3), base::Incarnation(1), false});
  CHECK_FALSE(fsm.decide(follower.now, follower.node).has_value());
  CHECK(fsm.departures().size() == 1);
}

TEST_CASE("the leader itself may be one of the two that step aside") {
  AutopilotEnv env(configuration({1, 2, 3, 4, 5}));
  env.depart(5);
  env.depart(1);
  check_change(env.run(seconds(1)), MembershipEventKind::step_aside,
               {{ChangeKind::demote, 5}, {ChangeKind::demote, 1}});
}

TEST_CASE("a member whose place is scaled in is removed") {
  AutopilotEnv env(configuration({1, 2, 3}));
  env.depart(3, true);
  env.depart(3, false);  // passed on by a member that has not heard the news
  CHECK_FALSE(env.fsm.may_leave(env.solo.now, base::NodeId(3), env.solo.node));
  check_change(env.run_and_do(seconds(1)), MembershipEventKind::remove_left, {{ChangeKind::remove, 3}});
  CHECK(env.fsm.may_leave(env.solo.now, base::NodeId(3), env.solo.node));
}

TEST_CASE("dead members") {
  AutopilotOptions options;
  options.dead_server_timeout = seconds(60);
  SECTION("a learner is removed after the time-out") {
    AutopilotEnv env(configuration({1, 2, 3}, {4}), options);
    env.silent = {4};
    CHECK_FALSE(env.run(seconds(58)).has_value());
    check_change(env.run(seconds(4)), MembershipEventKind::remove_dead, {{ChangeKind::remove, 4}});
  }
  SECTION("a voter only when discovery does not know its name any more") {
    AutopilotEnv env(configuration({1, 2, 3, 4, 5}), options);
    env.silent = {5};
    CHECK_FALSE(env.run(seconds(70)).has_value());
    env.fsm.on_places({"ww-1", "ww-2", "ww-3", "ww-4", "ww-5"});
    CHECK_FALSE(env.run(seconds(5)).has_value());
    env.fsm.on_places({"ww-1", "ww-2", "ww-3", "ww-4"});
    check_change(env.run(seconds(2)), MembershipEventKind::remove_dead, {{ChangeKind::remove, 5}});
  }
  SECTION("never below three voters, nor without three that answer") {
    AutopilotEnv env(configuration({1, 2, 3}), options);
    env.fsm.on_places({"ww-1", "ww-2"});
    env.silent = {3};
    CHECK_FALSE(env.run(seconds(90)).has_value());
  }
  SECTION("of three only where a learner takes the vote, as of pods that get new names") {
    options.stabilization = seconds(5);
    AutopilotEnv env(configuration({1, 2, 3}, {4}), options);
    env.fsm.on_places({"ww-1", "ww-2", "ww-4"});
    env.silent = {3};
    CHECK_FALSE(env.run(seconds(50)).has_value());
    CHECK(env.fsm.gives_up_at(env.solo.now, env.solo.node, base::NodeId(3)).has_value());
    check_change(env.run(seconds(20)), MembershipEventKind::remove_dead,
                 {{ChangeKind::remove, 3}, {ChangeKind::promote, 4}});
  }
  SECTION("nor when a short time-out counts members as dead that were heard a moment ago") {
    options.dead_server_timeout = seconds(2);
    AutopilotEnv env(configuration({1, 2, 3}), options);
    env.fsm.on_places({"ww-1", "ww-2"});
    env.silent = {3};
    CHECK_FALSE(env.run(seconds(9)).has_value());
  }
  SECTION("one in a while") {
    AutopilotEnv env(configuration({1, 2, 3, 4, 5, 6, 7}), options);
    env.fsm.on_places({"ww-1", "ww-2", "ww-3", "ww-4", "ww-5"});
    env.silent = {6, 7};
    CHECK(env.run_and_do(seconds(62)).has_value());
    CHECK_FALSE(env.run(seconds(8)).has_value());
    CHECK(env.run(seconds(4)).has_value());
  }
  SECTION("0: never") {
    options.dead_server_timeout = seconds(0);
    AutopilotEnv env(configuration({1, 2, 3}, {4}), options);
    env.silent = {4};
    CHECK_FALSE(env.run(seconds(100)).has_value());
  }
}

TEST_CASE("the time at which a silent member will be removed is known in advance") {
  AutopilotOptions options;
  options.dead_server_timeout = seconds(60);
  AutopilotEnv env(configuration({1, 2, 3, 4}, {5}), options);
  const auto left = [&](std::uint64_t id) -> std::optional<base::Duration> {
    const auto at = env.fsm.gives_up_at(env.solo.now, env.solo.node, base::NodeId(id));
    return at ? std::optional(*at - env.solo.now) : std::nullopt;
  };
  env.silent = {4, 5};
  CHECK_FALSE(env.run(seconds(2)).has_value());
  CHECK_FALSE(left(5).has_value());  // it may answer in a moment
  CHECK_FALSE(env.run(seconds(8)).has_value());
  REQUIRE(left(5).has_value());
  CHECK(*left(5) >= seconds(49));
  CHECK(*left(5) <= seconds(51));
  CHECK_FALSE(left(1).has_value());
  CHECK_FALSE(left(2).has_value());
  CHECK_FALSE(left(9).has_value());
  CHECK_FALSE(left(4).has_value());  // a voter is kept
  env.fsm.on_places({"ww-1", "ww-2", "ww-3"});
  CHECK(left(4).has_value());

  AutopilotEnv small(configuration({1, 2, 3}), options);
  small.fsm.on_places({"ww-1", "ww-2"});
  small.silent = {3};
  CHECK_FALSE(small.run(seconds(8)).has_value());
  // Too few others answer.
  CHECK_FALSE(small.fsm.gives_up_at(small.solo.now, small.solo.node, base::NodeId(3)).has_value());
}

TEST_CASE("a learner waits for a vote where one is vacant") {
  const AutopilotFsm fsm({}, slot_of);
  const base::NodeId four(4);
  CHECK_FALSE(fsm.waits_for_vote(four, configuration({1, 2, 3}, {4}), seconds(0)));
  CHECK(fsm.waits_for_vote(four, configuration({1, 2, 3}, {4, 5}), seconds(0)));
  CHECK(fsm.waits_for_vote(four, configuration({1, 2}, {4}), seconds(0)));
  CHECK_FALSE(fsm.waits_for_vote(four, configuration({1, 2, 3, 5, 6, 7, 8}, {4, 9}), seconds(0)));
  CHECK_FALSE(fsm.waits_for_vote(base::NodeId(1), configuration({1, 2}, {4}), seconds(0)));
  Configuration replacing = configuration({1, 2, 3});
  replacing.learners.push_back(member(13, "ww-3"));
  CHECK(fsm.waits_for_vote(base::NodeId(13), replacing, seconds(0)));
  // The other learner may be away, so that no vote comes.
  CHECK(fsm.waits_for_vote(four, configuration({1, 2, 3}, {4, 5}), seconds(19)));
  CHECK_FALSE(fsm.waits_for_vote(four, configuration({1, 2, 3}, {4, 5}), seconds(20)));
}

TEST_CASE("only a leader decides, and not while a change is under way") {
  AutopilotEnv env(configuration({1, 2, 3}));
  env.joiners = {member(4, "ww-4")};
  const auto wanted = env.run(seconds(1));
  REQUIRE(wanted.has_value());
  REQUIRE(env.solo.node.on_propose_change(env.solo.now, {}, wanted->change));
  CHECK_FALSE(env.fsm.decide(env.solo.now, env.solo.node).has_value());
  core::test::SoloEnv follower;
  CHECK_FALSE(env.fsm.decide(follower.now, follower.node).has_value());
}

}  // namespace
}  // namespace whitewater::cluster
