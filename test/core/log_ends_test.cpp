// Where the rules for old disks meet those of an election (docs/decisions/0011). test/mutations names the mutation that each
// of these catches.
#include "catch.hpp"
#include "core/solo_env.hpp"

namespace whitewater::core::test {
namespace {

EntryId at(std::uint64_t index, std::uint64_t term) { return {Index(index), Term(term)}; }

// Member 1 has started with three entries.
struct Started : SoloEnv {
  explicit Started(std::uint64_t applied = 0)
      : SoloEnv({.hard_state = {Term(2), NodeId{}}, .log = make_log({1, 1, 2}), .applied = applied}) {}

  void meet(std::uint64_t member, EntryId last) { node.on_told(now, NodeId(member), {Term(2), {}, {}, last}); }
  void ask_all(const std::map<NodeId, EntryId>& answers) {
    tick(base::seconds(1));
    node.on_log_ends(now, answers);
  }
  bool would_elect(EntryId last) {
    const Output output = receive(3, node.term().value + 1, VoteRequest{true, false, last.index, last.term});
    return find_body<VoteResponse>(output.after_persist)->granted;
  }
  void fetch(EntryId prev, std::vector<Entry> entries, EntryId end) {
    node.on_fetched(now, {prev, std::move(entries), end});
    persist_all();
  }
};

}  // namespace

TEST_CASE("S115: a member helps elect no log that is older than that of a member which answers it") {
  Started env;
  env.meet(2, at(4, 2));
  CHECK(env.campaign().messages.empty());
  CHECK_FALSE(env.would_elect(at(3, 2)));
  CHECK(env.would_elect(at(4, 2)));
  for (int round = 0; round < 10; ++round) env.ask_all({{NodeId(2), at(4, 2)}});
  CHECK_FALSE(env.would_elect(at(3, 2)));
}

TEST_CASE("S115: a member tells where its log ends") {
  CHECK(Started().node.testimony_for(NodeId(2)).last == at(3, 2));
}

TEST_CASE("S115: a candidate that hears of a newer log gives up") {
  Started env;
  env.campaign();
  env.receive(3, 3, VoteResponse{true, true});
  env.persist_all();
  REQUIRE(env.node.role() == Role::candidate);
  env.meet(2, at(4, 2));
  env.receive(3, 3, VoteResponse{false, true});
  CHECK(env.node.role() == Role::follower);
}

TEST_CASE("S115: one round of questions without an answer does not make a member silent") {
  Started env;
  env.meet(2, at(4, 2));
  SECTION("a slow round that began before the handshake") {
    env.tick(base::seconds(10));
    env.node.on_log_ends(env.now, {});
  }
  SECTION("quick rounds while that member still starts") {
    for (int round = 0; round < 5; ++round) env.node.on_log_ends(env.now, {});
  }
  CHECK_FALSE(env.would_elect(at(3, 2)));
}

TEST_CASE("S116: the log of a member that does not answer any more holds no election up") {
  Started env;
  env.meet(2, at(4, 2));
  SECTION("its process has ended") { env.node.on_peer_gone(env.now, NodeId(2)); }
  SECTION("it answers no question, though its handshakes arrive") {
    for (int round = 0; round < 3; ++round) {
      env.ask_all({});
      env.meet(2, at(4, 2));
    }
  }
  CHECK(env.would_elect(at(3, 2)));
  CHECK_FALSE(env.campaign().messages.empty());
  env.ask_all({{NodeId(2), at(4, 2)}});
  CHECK_FALSE(env.would_elect(at(3, 2)));
}

TEST_CASE("S116: a member campaigns with the newer log that it has fetched, and commits nothing of it by itself") {
  Started env;
  env.meet(2, at(4, 3));
  env.fetch(at(2, 1), {make_command(3, 3)}, at(4, 3));
  CHECK(env.campaign().messages.empty());
  env.fetch(at(3, 3), {make_command(3, 4)}, at(4, 3));
  CHECK(env.node.last_entry() == at(4, 3));
  CHECK(env.node.term() == Term(3));
  CHECK(env.node.committed() == Index(0));
  CHECK_FALSE(env.campaign().messages.empty());
}

TEST_CASE("S116: fetched entries replace neither a newer log, nor a committed entry, nor what a leader sends") {
  const std::uint64_t applied = GENERATE(0, 3);
  Started env(applied);
  if (applied != 0) {
    env.fetch(at(2, 1), {make_command(3, 3)}, at(3, 3));
  } else {
    env.fetch(at(2, 1), {make_command(1, 3), make_command(1, 4)}, at(4, 1));
    env.receive(2, 4, Heartbeat{});
    env.fetch(at(2, 1), {make_command(3, 3)}, at(3, 3));
  }
  CHECK(env.node.last_entry() == at(3, 2));
}

TEST_CASE("S116: a member that replaces entries leaves the term whose leader has counted them") {
  // Intent: that leader's next heartbeat would call the new entry committed.
  Started env;
  env.receive(2, 4, AppendRequest{Index(3), Term(2), Index(0), {}});
  env.node.on_peer_gone(env.now, NodeId(2));
  env.fetch(at(2, 1), {make_command(3, 3)}, at(3, 3));
  REQUIRE(env.node.last_entry() == at(3, 3));
  env.receive(2, 4, Heartbeat{.commit = Index(3), .released = {}});
  CHECK(env.node.committed() == Index(0));
}

TEST_CASE("S62: a member votes in no term that a member tells it of after the introduction") {
  Started env;
  env.node.on_told(env.now, NodeId(2), {Term(5), {}, {}});
  const Output output = env.receive(3, 5, VoteRequest{false, false, Index(9), Term(4)});
  CHECK_FALSE(find_body<VoteResponse>(output.after_persist)->granted);
}

TEST_CASE("S62: a member that was told of a term does not vote in it after another restart either") {
  NodeStart start;
  start.configuration = make_configuration({1, 2, 3});
  start.known_term = Term(5);
  const Output output = Node(solo_options(1), start).take_output();
  SoloEnv restarted({.hard_state = output.persist.value_or(Persist{}).hard_state.value_or(HardState{}), .log = {}});
  const Output answer = restarted.receive(3, 5, VoteRequest{false, false, Index(9), Term(4)});
  CHECK_FALSE(find_body<VoteResponse>(answer.after_persist)->granted);
}

TEST_CASE("S116: a deposed leader replaces no committed entry that a member has fetched") {
  Started env;
  env.node.on_fetched(env.now, {at(3, 2), {}});
  env.receive(2, 3, AppendRequest{Index(2), Term(1), Index(0), {make_command(3, 3)}});
  CHECK(env.node.last_entry() == at(3, 2));
}

TEST_CASE("S161: what the leader has appended since its first handshake holds no election up") {
  Started env;
  SECTION("its log was as long as this member's") { env.meet(2, at(3, 2)); }
  SECTION("it has joined with an empty log") { env.node.on_told(env.now, NodeId(2), {{}, {}, {}, {}, true}); }
  env.receive(2, 2, Heartbeat{});
  env.node.on_peer_gone(env.now, NodeId(2));
  env.ask_all({{NodeId(2), at(9, 2)}});
  CHECK(env.would_elect(at(3, 2)));
  CHECK_FALSE(env.campaign().messages.empty());
}

TEST_CASE("S161: neither does what it has appended since its election, although no entry of its term has arrived") {
  Started env;
  env.meet(2, at(3, 2));
  env.receive(2, 3, VoteRequest{false, true, Index(4), Term(2)});
  env.receive(2, 3, Heartbeat{});
  env.node.on_peer_gone(env.now, NodeId(2));
  env.ask_all({{NodeId(2), at(9, 3)}});
  CHECK_FALSE(env.would_elect(at(3, 2)));
  CHECK(env.would_elect(at(4, 2)));
}

TEST_CASE("S115: entries that an earlier run of this member may have acknowledged are not exempt") {
  Started env;
  SECTION("the leader held them at its first handshake") {
    env.meet(2, at(4, 2));
    env.receive(2, 2, Heartbeat{});
    env.meet(2, at(9, 2));
  }
  SECTION("its first handshake did not tell the end of its log") {
    env.meet(2, {});
    env.receive(2, 2, Heartbeat{});
    env.meet(2, at(4, 2));
  }
  SECTION("they are in the log of another member") {
    env.meet(2, at(3, 2));
    env.receive(3, 2, Heartbeat{});
    env.meet(2, at(4, 2));
  }
  SECTION("the leader may have taken them over from another member") {
    env.meet(2, at(3, 2));
    env.receive(2, 3, VoteRequest{false, true, Index(3), Term(2)});
    env.receive(2, 4, Heartbeat{});
    env.meet(2, at(5, 4));
  }
  SECTION("they are of a later term than this member has followed") {
    env.meet(2, at(3, 2));
    env.receive(2, 2, Heartbeat{});
    env.meet(2, at(5, 4));
  }
  CHECK(env.node.awaits_newer_log());
}

}  // namespace whitewater::core::test
