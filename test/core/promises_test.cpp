// One round trip at a follower (docs/decisions/0023). test/mutations names the mutation that each of these catches.
#include "catch.hpp"
#include "core/solo_env.hpp"

namespace whitewater::core::test {
namespace {

// Member 1 leads term 1, and all hold its no-op, entry 1.
struct Leader : SoloEnv {
  explicit Leader(const Configuration& configuration = make_configuration({1, 2, 3}),
                  NodeOptions options = solo_options(1))
      : SoloEnv(options, {.configuration = configuration, .hard_state = {}, .log = {}}) {
    node.set_all_know_promises(true);
    become_leader();
    for (const Member& member : configuration.members()) acknowledge(member.id.value);
  }

  Output forward(std::uint64_t from) {
    return receive(from, 1, ForwardedProposals{{{{NodeId(from), 1}, make_payload("x")}}});
  }
  // What that member is promised once its write is on this disk; zero: nothing.
  std::uint64_t promise_for(std::uint64_t from) {
    forward(from);
    const Output output = persist_all();
    const auto* append = find_body<AppendRequest>(output.messages, from);
    return append == nullptr ? 0 : append->promised.value;
  }
  bool answers_at_once(std::uint64_t from) {
    return find_body<ReadIndexResponse>(receive(from, 1, ReadIndexRequest{7}).messages) != nullptr;
  }
};

AppendRequest append_of(std::uint64_t term, std::uint64_t index, std::uint64_t prev_term, std::uint64_t promised) {
  return {Index(index - 1), Term(prev_term), Index(0), {make_command(term, index)}, Index(promised)};
}

}  // namespace

TEST_CASE("S97: a leader promises a follower's write once its own disk has it, and to that follower alone") {
  Leader env;
  for (const Message& message : env.forward(2).messages)
    CHECK(std::get<AppendRequest>(message.body).promised.is_zero());
  const Output output = env.persist_all();
  REQUIRE(output.messages.size() == 1);
  CHECK(find_body<AppendRequest>(output.messages, 2)->promised == Index(2));
  CHECK(env.node.committed() == Index(1));
  const Output committed = env.acknowledge(2);
  CHECK(find_body<AppendRequest>(committed.messages, 2) == nullptr);  // it knows
  CHECK(find_body<AppendRequest>(committed.messages, 3)->commit == Index(2));
}

TEST_CASE("S97: there is no shortcut unless the leader and that follower are a settled majority that knows promises") {
  const auto check_none = [](Leader& env, std::uint64_t from) {
    CHECK(env.promise_for(from) == 0);
    CHECK_FALSE(env.answers_at_once(from));
  };
  Leader three(make_configuration({1, 2, 3}, {}, {4}));
  CHECK(three.promise_for(2) == 2);
  CHECK(three.answers_at_once(3));
  check_none(three, 4);
  Leader five(make_configuration({1, 2, 3, 4, 5}));
  check_none(five, 2);
  Leader mixed;
  mixed.node.set_all_know_promises(false);
  check_none(mixed, 2);
  Leader changing;
  REQUIRE(changing.node.on_propose_change(changing.now, {}, {{{ChangeKind::add_learner, {NodeId(4), "m4"}}}}));
  check_none(changing, 2);
}

TEST_CASE("S97: a new leader answers no follower's read before its first commit") {
  SoloEnv env({.hard_state = {}, .log = make_log({1, 1})});
  env.node.set_all_know_promises(true);
  env.become_leader();
  CHECK(find_body<ReadIndexResponse>(env.receive(2, 2, ReadIndexRequest{7}).messages) == nullptr);
}

TEST_CASE("S97: a follower commits what is promised once its own disk has it, and no further than the append proves") {
  SoloEnv env({.id = 2, .hard_state = {}, .log = {}});
  env.receive(1, 1, append_of(1, 1, 0, 5));
  CHECK(env.node.committed() == Index(0));
  env.receive(1, 1, append_of(1, 2, 1, 0));
  env.persist_all();
  CHECK(env.node.committed() == Index(1));
  env.receive(1, 1, AppendRequest{Index(2), Term(1), Index(0), {}, Index(2)});
  CHECK(env.node.committed() == Index(2));
}

TEST_CASE("S97: a promise counts only in its term") {
  SoloEnv env({.id = 2, .hard_state = {}, .log = {}});
  env.receive(1, 1, append_of(1, 1, 0, 1));
  env.receive(3, 2, append_of(2, 1, 0, 0));
  env.persist_all();
  CHECK(env.node.committed() == Index(0));
}

TEST_CASE("S97: a leader that steps down does not commit its own promise") {
  Leader env;
  REQUIRE(env.promise_for(2) == 2);
  env.propose();
  env.tick(base::seconds(5));
  REQUIRE(env.node.role() == Role::follower);
  env.persist_all();
  CHECK(env.node.committed() == Index(1));
}

TEST_CASE("S98: every read covers what a follower may have answered") {
  Leader env;
  REQUIRE(env.promise_for(2) == 2);
  const Output answer = env.receive(3, 1, ReadIndexRequest{7});
  CHECK(find_body<ReadIndexResponse>(answer.messages, 3)->index == Index(2));
  CHECK(find_body<AppendRequest>(answer.messages, 3)->promised == Index(2));  // so it need not wait for the commit
  const std::uint64_t round = find_body<Heartbeat>(env.read(8).messages)->read_round;
  const Output own = env.receive(3, 1, HeartbeatResponse{round});
  REQUIRE(own.reads.size() == 1);
  CHECK(own.reads[0].index == Index(2));
}

TEST_CASE("S98: a leader whose reads trust its lease promises nothing") {
  NodeOptions options = solo_options(1);
  options.lease_reads = true;
  Leader env(make_configuration({1, 2, 3}), options);
  CHECK(env.promise_for(2) == 0);
}

TEST_CASE("S99: a follower's new run votes for no log without a promised entry, for as long as the leader answers") {
  Leader env;
  REQUIRE(env.promise_for(2) == 2);
  env.node.on_peer_connected(NodeId(2));
  env.tick(base::seconds(5));

  SoloEnv returned({.id = 2, .hard_state = {}, .log = make_log({1})});
  returned.node.on_told(returned.now, NodeId(1), env.node.testimony_for(NodeId(2)));
  const auto grants = [&](std::uint64_t term) {
    const Output vote = returned.receive(3, term, VoteRequest{false, false, Index(1), Term(1)});
    return find_body<VoteResponse>(vote.after_persist)->granted;
  };
  CHECK_FALSE(grants(2));
  returned.node.on_peer_gone(returned.now, NodeId(1));
  CHECK(grants(3));
}

TEST_CASE("S99: a follower that has committed a promise tells the leader that it had that entry") {
  const bool has_evidence = GENERATE(false, true);
  SoloEnv env({.id = 2, .hard_state = {}, .log = {}});
  env.receive(1, 1, append_of(1, 1, 0, 1));
  if (has_evidence) env.node.on_peer_gone(env.now, NodeId(1));
  env.persist_all();
  CHECK(env.node.testimony_for(NodeId(1)).acknowledged == EntryId{Index(1), Term(1)});
}

TEST_CASE("S99: a promise that is not used yet ends when its leader connects again") {
  const bool has_evidence = GENERATE(false, true);
  SoloEnv env({.id = 2, .hard_state = {}, .log = {}});
  env.receive(1, 1, append_of(1, 1, 0, 1));
  if (has_evidence) env.node.on_peer_gone(env.now, NodeId(1));
  env.node.on_peer_connected(NodeId(1));
  env.persist_all();
  CHECK(env.node.committed() == Index(0));
}

TEST_CASE("S99: a leader that has given up its vote promises nothing") {
  Leader env(make_configuration({1, 2}));
  REQUIRE(env.node.on_propose_change(env.now, {}, {{{ChangeKind::demote, {NodeId(1), ""}}}}));
  env.persist_all();
  const Index change = env.node.log().last_index();
  env.forward(2);
  env.persist_all();
  const Output output = env.receive(2, 1, AppendResponse{false, change, Index(0), Term(0)});
  REQUIRE(env.node.committed() == change);
  for (const Message& message : output.messages) {
    if (const auto* append = std::get_if<AppendRequest>(&message.body)) CHECK(append->promised.is_zero());
  }
}

TEST_CASE("0023: on a long round trip, appends and rounds of reads do not wait for earlier ones") {
  NodeOptions options = solo_options(1);
  options.window.messages_max = 1;
  options.pipeline_interval = base::milliseconds(1);
  Leader env(make_configuration({1, 2, 3}), options);
  CHECK(env.propose().messages.size() == 2);
  CHECK(env.propose().messages.empty());
  const std::uint64_t first = find_body<Heartbeat>(env.read(1).messages)->read_round;
  CHECK(env.read(2).messages.empty());
  const Output later = env.tick(base::milliseconds(1));
  CHECK(find_body<AppendRequest>(later.messages, 2)->entries.size() == 1);
  const std::uint64_t second = find_body<Heartbeat>(later.messages)->read_round;
  CHECK(env.receive(2, 1, HeartbeatResponse{first}).reads.size() == 1);
  CHECK(env.receive(3, 1, HeartbeatResponse{second}).reads.at(0).tag == 2);
}

}  // namespace whitewater::core::test
