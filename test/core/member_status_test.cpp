// What a leader makes of its followers' full logs and damaged stores. test/mutations names the mutation that each of these
// catches.
#include "catch.hpp"
#include "core/solo_env.hpp"

namespace whitewater::core::test {
namespace {

constexpr MemberStatus full{.room_bytes = 0};
constexpr MemberStatus damaged{.is_store_damaged = true};

// Member 1 leads term 1, and all hold its no-op, entry 1.
struct Leading : SoloEnv {
  Leading() {
    node.set_all_know_promises(true);
    become_leader();
    acknowledge(2);
    acknowledge(3);
  }

  void hear(std::uint64_t member, MemberStatus status) { receive(member, 1, HeartbeatResponse{}, status); }
  bool takes(std::size_t bytes) {
    return node.on_propose(now, {{}, make_payload(std::string(bytes, 'x'))}).has_value();
  }
  base::Result<Configuration> check(ChangeKind kind, const Ids& ids) const {
    ConfigurationChange change;
    for (const Member& member : make_members(ids)) change.changes.push_back({kind, member});
    return node.check_change(change);
  }
};

}  // namespace

TEST_CASE("S117: a leader appends no more than a majority has room for") {
  Leading env;
  env.hear(2, full);
  env.hear(3, {.room_bytes = 1000});
  CHECK(env.takes(2000));
  CHECK_FALSE(env.takes(1));
  CHECK_FALSE(env.node.are_followers_full());
  env.hear(3, full);
  CHECK(env.node.are_followers_full());
  env.hear(2, {});
  CHECK(env.takes(1));
}

TEST_CASE("S117: beside a full follower, a silent one counts as having no room") {
  Leading env;
  for (int i = 0; i < 3; ++i) {
    env.tick(base::milliseconds(500));
    env.hear(2, full);
  }
  REQUIRE(env.node.role() == Role::leader);
  CHECK_FALSE(env.takes(1));
}

TEST_CASE("S117: beside a full follower, one that is behind has no room until it has caught up") {
  Leading env;
  env.propose();
  env.persist_all();
  env.acknowledge(2);
  env.hear(2, full);
  CHECK_FALSE(env.takes(1));
  env.acknowledge(3);
  CHECK(env.takes(1));
}

TEST_CASE("S117: a leader promises nothing that some voter has no room for") {
  Leading env;
  env.hear(3, full);
  env.receive(2, 1, ForwardedProposals{{{{NodeId(2), 1}, make_payload("x")}}});
  REQUIRE(env.node.log().last_index() == Index(2));
  env.persist_all();
  CHECK(find_body<ReadIndexResponse>(env.receive(2, 1, ReadIndexRequest{7}).messages)->index == Index(1));
}

TEST_CASE("S117: an answer tells the room that is left behind the entries which it acknowledges") {
  SoloEnv env({.id = 2, .hard_state = {}, .log = {}});
  env.node.set_room({.bytes = 10'000});
  const Output output =
      env.receive(1, 1, AppendRequest{Index(0), Term(0), Index(0), {make_command(1, 1, std::string(4000, 'x'))}});
  CHECK(output.after_persist.at(0).status.room_bytes <= 6000);
}

TEST_CASE("S117: entries that the log has not seen yet count against the room that it reports") {
  SoloEnv env({.id = 2, .hard_state = {}, .log = {}});
  const std::string large(4000, 'x');
  const AppendRequest first{Index(0), Term(0), Index(0), {make_command(1, 1, large)}};
  env.node.on_message(env.now, {NodeId(1), NodeId(2), Term(1), first, {}});
  env.node.set_room({.bytes = 10'000, .reserve_bytes = 10'000});
  REQUIRE(env.node.take_output().persist);
  env.node.set_refusal(base::Errc::no_space);
  const Output output = env.receive(1, 1, AppendRequest{Index(1), Term(1), Index(0), {make_command(1, 2, large)}});
  CHECK(output.after_persist.at(0).status.room_bytes <= 6000);
  CHECK(env.node.log().last_index() == Index(1));
}

TEST_CASE("S117: a full follower says so, and takes the commands that fit into its reserve") {
  SoloEnv env({.id = 2, .hard_state = {}, .log = {}});
  env.node.set_refusal(base::Errc::no_space);
  env.node.set_room({.bytes = 0, .reserve_bytes = 10'000});
  const std::string large(4000, 'x');
  const Output output = env.receive(
      1, 1,
      AppendRequest{
          Index(0), Term(0), Index(0), {make_command(1, 1, large), make_noop(1, 2), make_command(1, 3, large)}});
  CHECK(env.node.log().last_index() == Index(2));
  CHECK(output.after_persist.at(0).status == full);
}

TEST_CASE("S116: a leader that removes the only other member answers the reads that waited for it") {
  SoloEnv env({.configuration = make_configuration({1, 2}), .hard_state = {}, .log = {}});
  env.become_leader();
  env.acknowledge(2);
  REQUIRE(env.read(7).reads.empty());
  const ConfigurationChange removal{{{ChangeKind::remove, make_members({2}).front()}}};
  REQUIRE(env.node.on_propose_change(env.now, {}, removal).has_value());
  const Output output = env.take();
  REQUIRE(output.reads.size() == 1);
  CHECK(output.reads.front().index == Index(1));
}

TEST_CASE("S118: a leader refuses a change that leaves no voter with a whole store") {
  const ChangeKind kind = GENERATE(ChangeKind::remove, ChangeKind::demote);
  Leading env;
  env.hear(2, damaged);
  CHECK(env.check(kind, {1}).has_value());
  CHECK(env.check(kind, {3}).has_value());
  CHECK(env.check(kind, {1, 3}).error() == base::Errc::last_whole_store);
  env.hear(3, damaged);
  CHECK(env.check(kind, {1}).error() == base::Errc::last_whole_store);
  CHECK(env.check(kind, {2, 3}).has_value());
  env.hear(2, {});
  CHECK(env.check(kind, {1, 3}).has_value());
}

TEST_CASE("S118: a member says that its store is damaged, and is not handed the leadership") {
  SoloEnv follower({.id = 2, .hard_state = {}, .log = {}});
  follower.node.on_store_damaged(follower.now);
  CHECK(follower.receive(1, 1, Heartbeat{}).messages.at(0).status == damaged);

  Leading env;
  env.hear(2, damaged);
  CHECK_FALSE(env.node.transfer_leadership_to(env.now, {NodeId(2)}));
  CHECK(env.node.transfer_leadership(env.now));
}

}  // namespace whitewater::core::test
