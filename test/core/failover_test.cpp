// Elections on evidence (docs/decisions/0023). Member 1 is the leader that ends.
#include "catch.hpp"
#include "core/solo_env.hpp"

namespace whitewater::core::test {
namespace {

constexpr base::Duration turn = base::milliseconds(5);

struct Follower : SoloEnv {
  explicit Follower(std::uint64_t id, NodeOptions options = {})
      : SoloEnv((options.id = NodeId(id), options), {.id = id, .hard_state = {}, .log = make_log({1, 1})}) {
    hear_leader();
  }
  void hear_leader() { receive(1, 1, Heartbeat{}); }
  Output lose(std::uint64_t peer = 1) {
    node.on_peer_gone(now, NodeId(peer));
    return take();
  }
  Output ask(std::uint64_t from, std::uint64_t last_index) {
    return receive(from, 2, VoteRequest{true, false, Index(last_index), Term(1)});
  }
};

bool campaigns(const Output& output) { return find_body<VoteRequest>(output.messages) != nullptr; }

bool grants(const Output& output) {
  const auto* response = find_body<VoteResponse>(output.after_persist);
  return response != nullptr && response->granted;
}

}  // namespace

TEST_CASE("0023: voters with evidence begin a pre-vote in the order of their ids") {
  Follower first(2);
  const Output output = first.lose();
  CHECK(find_body<VoteRequest>(output.messages, 3)->pre_vote);
  CHECK(first.node.term() == Term(1));
  Follower second(3);
  CHECK_FALSE(campaigns(second.lose()));
  CHECK(campaigns(second.tick(turn)));
}

TEST_CASE("S100: a voter without evidence about its leader helps nobody") {
  Follower env(3);
  CHECK(env.lose(2).empty());
  CHECK(env.ask(2, 2).empty());
  CHECK(env.node.leader() == NodeId(1));
}

TEST_CASE("S100: a word from the leader ends the evidence, and the next counts only after two election time-outs") {
  Follower env(3);
  env.lose();
  env.hear_leader();
  CHECK_FALSE(campaigns(env.tick(turn)));
  CHECK(env.ask(2, 2).empty());
  for (int i = 0; i < 4; ++i) {
    env.lose();
    CHECK(env.node.leader() == NodeId(1));
    env.tick(base::milliseconds(500));
    env.hear_leader();
  }
  env.lose();
  CHECK(env.node.leader().is_zero());
}

TEST_CASE("S100: with lease reads the full wait stays") {
  NodeOptions options;
  options.lease_reads = true;
  Follower env(2, options);
  CHECK(env.lose().empty());
  CHECK(env.ask(3, 2).empty());
}

TEST_CASE("0023: a request that came just before the evidence is answered, and an old one is not") {
  const bool is_old = GENERATE(false, true);
  Follower env(3);
  env.ask(2, 2);
  env.tick(is_old ? base::milliseconds(101) : base::milliseconds(1));
  CHECK(grants(env.lose()) == !is_old);
  CHECK(campaigns(env.tick(turn)) == is_old);  // who grants gives up the turn
}

TEST_CASE("0023: the longer log goes first, and the lower id where two requests cross") {
  Follower longer(3);
  longer.lose();
  const Output refusal = longer.ask(2, 1);
  CHECK_FALSE(grants(refusal));
  CHECK(campaigns(refusal));
  CHECK(grants(longer.ask(2, 2)));
  CHECK(longer.node.role() == Role::follower);

  Follower lower(2);
  lower.lose();
  CHECK_FALSE(grants(lower.ask(3, 2)));
  CHECK(grants(lower.ask(3, 3)));
}

TEST_CASE("0023: a member expects a leader for as long as it would have believed in the old one") {
  Follower env(2);
  env.tick(base::milliseconds(400));
  env.lose();
  env.tick(base::milliseconds(599));
  CHECK(env.node.expects_leader());
  env.tick(base::milliseconds(1));
  CHECK_FALSE(env.node.expects_leader());
}

TEST_CASE("S161: a leader that resigns asks a follower to campaign, and leaves the others time for their elections") {
  SoloEnv env;
  env.become_leader();
  env.acknowledge(2);
  env.propose();
  env.node.resign(env.now);
  CHECK(find_body<TimeoutNow>(env.take().messages, 2) != nullptr);
  CHECK(env.node.role() == Role::follower);
  CHECK(env.campaign().messages.empty());
  env.tick(5 * solo_options(1).election_timeout);
  CHECK_FALSE(env.campaign().messages.empty());
}

}  // namespace whitewater::core::test
