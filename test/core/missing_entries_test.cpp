// A member whose disk went back: restored from a copy, it has forgotten entries that it acknowledged and votes that it
// gave. test/mutations names the mutation that each of these catches.
#include "catch.hpp"
#include "core/cluster_env.hpp"
#include "core/solo_env.hpp"

namespace whitewater::core::test {
namespace {

SoloStart returned_disk() {
  SoloStart start;
  start.log = make_log({1, 1, 2});
  start.hard_state = {Term(2), NodeId(2)};
  return start;
}

const VoteResponse* vote_in(const Output& output) {
  for (const auto* messages : {&output.messages, &output.after_persist}) {
    for (const Message& message : *messages) {
      if (const auto* response = std::get_if<VoteResponse>(&message.body)) return response;
    }
  }
  return nullptr;
}

bool grants(SoloEnv& env, std::uint64_t candidate, std::uint64_t term, std::uint64_t last_index,
            std::uint64_t last_term) {
  const Output output = env.receive(candidate, term, VoteRequest{false, false, Index(last_index), Term(last_term)});
  const VoteResponse* vote = vote_in(output);
  REQUIRE(vote != nullptr);
  return vote->granted;
}

Testimony told(std::uint64_t index, std::uint64_t term) {
  return {Term(term), {Index(index), Term(term)}, {Index(index), Term(term)}};
}

}  // namespace

TEST_CASE("S61: a member that lacks what it has acknowledged votes only for logs that may hold it") {
  SoloEnv env(returned_disk());
  env.node.on_told(env.now, NodeId(2), told(9, 4));
  REQUIRE(env.node.missing());
  CHECK(env.node.missing()->was_acknowledged);
  CHECK_FALSE(grants(env, 2, 5, 8, 4));  // longer than its own, and shorter than what it had
  CHECK_FALSE(grants(env, 2, 6, 20, 3));
  CHECK(grants(env, 3, 7, 9, 4));
}

TEST_CASE("S61: a member that lacks committed entries does not campaign, and does again when it holds them") {
  SoloEnv env(returned_disk());
  env.node.on_told(env.now, NodeId(2), told(5, 4));
  CHECK(env.campaign().messages.empty());
  env.receive(
      2, 4,
      AppendRequest{Index(3),
                    Term(2),
                    Index(5),
                    {{Term(4), Index(4), EntryType::noop, {}, {}}, {Term(4), Index(5), EntryType::noop, {}, {}}}});
  CHECK_FALSE(env.node.missing());
  CHECK_FALSE(env.campaign().messages.empty());
}

TEST_CASE("S61: an entry that the log holds, or that is committed here, is not missing") {
  SoloStart start = returned_disk();
  start.applied = 2;
  SoloEnv env(start);
  env.node.on_told(env.now, NodeId(2), told(3, 2));
  env.node.on_told(env.now, NodeId(2), {Term(2), {Index(2), Term(1)}, {}});
  CHECK_FALSE(env.node.missing());
}

TEST_CASE("S61: a member whose log ends before what its own notes say lacks entries, though nobody tells it") {
  // Intent: the end of the log reads as zeros, and the only other member that holds the entries is down.
  const std::uint64_t noted_for = GENERATE(1, 2);
  NodeStart start;
  start.configuration = make_configuration({1, 2, 3});
  start.hard_state = {Term(2), NodeId{}};
  start.acknowledged = {{NodeId(noted_for), {Index(204), Term(3)}}, {NodeId(3), {Index(4), Term(2)}}};
  Node node(solo_options(1), start);
  REQUIRE(node.missing() == MissingEntry{{Index(204), Term(3)}, noted_for == 1});
  const auto answer_to = [&](std::uint64_t term, const MessageBody& body) {
    node.on_message(base::Instant(), {NodeId(3), NodeId(1), Term(term), body});
    return node.take_output();
  };
  (void)answer_to(2, AppendRequest{Index(0), Term(0), Index(0), {{Term(2), Index(1), EntryType::noop, {}, {}}}});
  CHECK(node.log().last_index().is_zero());  // a deposed leader commits nothing with this member
  CHECK_FALSE(vote_in(answer_to(4, VoteRequest{false, false, Index(203), Term(3)}))->granted);
  CHECK(vote_in(answer_to(5, VoteRequest{false, false, Index(204), Term(3)}))->granted);
}

TEST_CASE("S61: notes about the members of an earlier cluster make no entry missing") {
  NodeStart start;
  start.configuration = make_configuration({1});
  start.acknowledged = {{NodeId(7), {Index(204), Term(3)}}};
  CHECK_FALSE(Node(solo_options(1), start).missing());
}

TEST_CASE("S62: a member votes in no term that others had reached before it asked them") {
  // Intent: a disk that went back may have forgotten a vote in that term, and a second one would make a second leader.
  NodeStart start;
  start.configuration = make_configuration({1, 2, 3});
  start.hard_state = {Term(2), NodeId{}};
  start.known_term = Term(5);
  Node node(solo_options(1), start);
  const auto ask = [&](std::uint64_t term) {
    node.on_message(base::Instant(), {NodeId(2), NodeId(1), Term(term), VoteRequest{false, false, Index(9), Term(4)}});
    const Output output = node.take_output();
    const VoteResponse* vote = vote_in(output);
    return vote != nullptr && vote->granted;
  };
  CHECK_FALSE(ask(5));
  CHECK(ask(6));
}

TEST_CASE("S62: a member repeats no vote of its disk in a term that others had reached before it asked them") {
  // Intent: the copy of a disk may hold a vote whose write the original lost in a crash. The original was then free to
  // vote for another candidate in that term, and that vote may have made a leader.
  NodeStart start;
  start.configuration = make_configuration({1, 2, 3});
  start.hard_state = {Term(5), NodeId(2)};
  start.known_term = Term(5);
  Node node(solo_options(1), start);
  node.on_message(base::Instant(), {NodeId(2), NodeId(1), Term(5), VoteRequest{false, false, Index(9), Term(4)}});
  const Output output = node.take_output();
  const VoteResponse* vote = vote_in(output);
  REQUIRE(vote != nullptr);
  CHECK_FALSE(vote->granted);
}

TEST_CASE("S61: a leader counts what a follower has acknowledged only until its connection is new") {
  SoloEnv env;
  env.become_leader();
  env.propose();
  env.persist_all();
  env.acknowledge(2);
  const Index match = env.node.progress().at(NodeId(2)).match();
  REQUIRE(match == env.node.log().last_index());
  env.node.on_peer_connected(NodeId(2));
  CHECK(env.node.progress().at(NodeId(2)).match().is_zero());
  // It is still remembered, to be told to that member.
  CHECK(env.node.testimony_for(NodeId(2)).acknowledged.index == match);
}

TEST_CASE("S61: a follower tells others what its leader has told it") {
  SoloEnv env;
  env.receive(
      2, 1,
      Heartbeat{Index(0), 1, Index(0), Index(9), {{NodeId(2), {Index(9), Term(1)}}, {NodeId(3), {Index(7), Term(1)}}}});
  CHECK(env.node.testimony_for(NodeId(3)).acknowledged == EntryId{Index(7), Term(1)});
  // A later leader may know less of a member, and never takes back what was known.
  for (const EntryId& less : {EntryId{}, EntryId{Index(5), Term(1)}}) {
    env.receive(2, 1,
                Heartbeat{Index(0), 2, Index(0), Index(9), {{NodeId(2), {Index(9), Term(1)}}, {NodeId(3), less}}});
    CHECK(env.node.testimony_for(NodeId(3)).acknowledged == EntryId{Index(7), Term(1)});
  }
}

TEST_CASE("S61: a heartbeat commits nothing in a run of the member that no append has matched yet") {
  SoloEnv env(returned_disk());
  env.receive(2, 2, Heartbeat{Index(3), 1, Index(0), Index(3)});
  CHECK(env.node.committed().is_zero());
  env.receive(2, 2, AppendRequest{Index(3), Term(2), Index(2), {}});
  env.receive(2, 2, Heartbeat{Index(3), 2, Index(0), Index(3)});
  CHECK(env.node.committed() == Index(3));
}

TEST_CASE("S61: votes for a log that lacks committed entries make no leader") {
  SoloEnv env(returned_disk());
  env.receive(2, 2, Heartbeat{Index(0), 1, Index(0), Index(7)});
  env.campaign();
  env.receive(3, 3, VoteResponse{true, true});
  CHECK(env.node.role() == Role::follower);
}

}  // namespace whitewater::core::test
