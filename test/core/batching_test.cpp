// What a busy leader holds back to save messages, and that nobody who waits for it is held up.
#include "catch.hpp"
#include "core/solo_env.hpp"

namespace whitewater::core::test {
namespace {

constexpr base::Duration delay = base::milliseconds(2);

// Both followers have everything.
struct BusyLeader : SoloEnv {
  static NodeOptions options() {
    NodeOptions options = solo_options(1);
    options.gathered_bytes_max = 100;
    options.commit_notice_delay = options.read_round_patience = delay;
    return options;
  }
  BusyLeader() : SoloEnv(options(), {}) {
    become_leader();
    acknowledge(2);
    acknowledge(3);
  }

  // What the leader sends when a proposal is committed.
  Output commit() {
    persist_all();
    Output output = acknowledge(2);
    for (Message& message : acknowledge(3).messages) output.messages.push_back(std::move(message));
    return output;
  }
  void burst() {
    for (int i = 0; i < 40; ++i) {
      propose();
      commit();
    }
  }
  Output confirm(std::uint64_t follower, const Output& round) {
    const auto* heartbeat = find_body<Heartbeat>(round.messages, follower);
    REQUIRE(heartbeat != nullptr);
    return receive(follower, node.term().value, HeartbeatResponse{heartbeat->read_round});
  }
};

std::size_t entries_to(std::uint64_t follower, const Output& output) {
  const auto* append = find_body<AppendRequest>(output.messages, follower);
  return append != nullptr ? append->entries.size() : 0;
}

bool is_told_commit(std::uint64_t follower, const Output& output, const Node& node) {
  const auto* append = find_body<AppendRequest>(output.messages, follower);
  return append != nullptr && append->commit == node.committed();
}

TEST_CASE("entries gather only while the leader's disk and the follower are both busy") {
  BusyLeader env;
  const Index first = env.node.log().last_index().next();
  CHECK(entries_to(2, env.propose()) == 1);
  CHECK(env.propose().messages.empty());
  CHECK(env.propose().messages.empty());
  SECTION("the own write ends") { CHECK(entries_to(3, env.persist_all()) == 2); }
  SECTION("a follower has written, and the own disk stands still") {
    const Output output = env.receive(2, env.node.term().value, AppendResponse{false, first, Index(0), Term(0)});
    CHECK(entries_to(2, output) == 2);
    CHECK(entries_to(3, output) == 0);
  }
  SECTION("neither answers") { CHECK(entries_to(3, env.tick(BusyLeader::options().heartbeat_interval)) == 2); }
  SECTION("enough has gathered") { CHECK(entries_to(3, env.propose(std::string(100, 'x'))) == 3); }
}

TEST_CASE("S144: a follower does not answer a mere notice of a commit, but every append that may ask for its answer") {
  SoloEnv env({.id = 2, .hard_state = {}, .log = {}});
  const auto is_answered = [&](std::uint64_t term, std::uint64_t commit) {
    const Output output = env.receive(1, term, AppendRequest{Index(4), Term(1), Index(commit), {}});
    return find_body<AppendResponse>(output.after_persist) != nullptr;
  };
  env.receive(1, 1, AppendRequest{Index(0), Term(0), Index(0), make_log({1, 1, 1, 1})});
  env.persist_all();
  CHECK_FALSE(is_answered(1, 1));
  CHECK(env.node.committed() == Index(1));
  SECTION("it has no news, so the first answer was lost") { CHECK(is_answered(1, 1)); }
  SECTION("it is of a new term") { CHECK(is_answered(2, 2)); }
  SECTION("the connection is new") {
    env.node.on_peer_connected(NodeId(1));
    CHECK(is_answered(1, 2));
  }
}

TEST_CASE("the commit index of a single write reaches every follower at once") {
  BusyLeader env;
  env.burst();
  env.tick(2 * delay);
  env.propose();
  const Output output = env.commit();
  CHECK(is_told_commit(2, output, env.node));
  CHECK(is_told_commit(3, output, env.node));
}

TEST_CASE("in a burst the commit index travels with the next entries, or after a delay") {
  BusyLeader env;
  env.burst();
  CHECK(is_told_commit(3, env.propose(), env.node));
  CHECK(env.commit().messages.empty());
  CHECK(env.node.next_deadline() == env.now + delay);
  const Output output = env.tick(delay);
  CHECK(is_told_commit(2, output, env.node));
  CHECK(is_told_commit(3, output, env.node));
}

TEST_CASE("after a large batch the commit index waits longer for the next entries, but at most four times as long") {
  BusyLeader env;
  env.burst();
  const auto [entries, delays] = GENERATE(std::pair(16, 2), std::pair(100, 4));
  for (int i = 0; i < entries; ++i) env.propose();
  env.commit();
  CHECK(env.node.next_deadline() == env.now + delays * delay);
  CHECK(is_told_commit(3, env.tick(delays * delay), env.node));
}

TEST_CASE("in a burst a follower whose client waits is told the commit index at once") {
  BusyLeader env;
  env.burst();
  const std::uint64_t term = env.node.term().value;
  Output output;
  SECTION("for a write") {
    env.receive(3, term, ForwardedProposals{{{{NodeId(3), 1}, make_payload("x")}}});
    output = env.commit();
  }
  SECTION("for a read") { output = env.receive(3, term, ReadIndexRequest{1}); }
  CHECK(is_told_commit(3, output, env.node));
  CHECK_FALSE(is_told_commit(2, output, env.node));
}

TEST_CASE("a round of reads goes to the last majority, and to the others when that does not answer") {
  BusyLeader env;
  const Output wide = env.read(1);
  CHECK(wide.messages.size() == 2);
  CHECK(env.confirm(3, wide).reads.size() == 1);
  const Output narrow = env.read(2);
  CHECK(narrow.messages.size() == 1);
  CHECK(narrow.reads.empty());
  CHECK(env.confirm(2, wide).reads.empty());
  SECTION("it answers") { CHECK(env.confirm(3, narrow).reads.size() == 1); }
  SECTION("it is silent") {
    CHECK(env.node.next_deadline() == env.now + delay);
    CHECK(env.confirm(2, env.tick(delay)).reads.size() == 1);
    CHECK(find_body<Heartbeat>(env.read(3).messages, 2) != nullptr);
  }
}

TEST_CASE("under constant reads every follower still hears its leader") {
  BusyLeader env;
  const base::Duration interval = BusyLeader::options().heartbeat_interval;
  base::Instant heard_at = env.now;
  for (std::uint64_t tag = 1; tag < 500; ++tag) {
    const Output tick = env.tick(delay / 2);
    const Output round = env.read(tag);
    CHECK(env.confirm(3, round).reads.size() == 1);
    if (find_body<Heartbeat>(tick.messages, 2) || find_body<Heartbeat>(round.messages, 2)) heard_at = env.now;
    REQUIRE(env.now - heard_at <= interval);
  }
}

}  // namespace
}  // namespace whitewater::core::test
