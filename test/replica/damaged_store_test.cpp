// A member whose store is damaged goes on with its log alone.
#include "catch.hpp"
#include "replica/replica_env.hpp"

namespace whitewater::replica::test {
namespace {

template <class Body>
bool has_sent(const ReplicaEnv& env) {
  return std::ranges::any_of(env.sent, [](const core::Message& one) { return std::holds_alternative<Body>(one.body); });
}

}  // namespace

TEST_CASE("S96: a member with a damaged store acknowledges, but serves nobody, applies nothing and does not campaign") {
  ReplicaEnv env;
  env.follow(2);
  env.drop();
  env.replica->on_damage_found(env.now, "a table is damaged");
  const core::Index applied = env.replica->store().applied_index();
  CHECK(env.put("k", "v").starts_with("refused"));
  CHECK(env.read().starts_with("refused"));

  env.receive_append(2, 2, 1, 2, {"a"});
  env.drop();
  env.durable(2);
  env.drop();
  CHECK(has_sent<core::AppendResponse>(env));
  CHECK(env.replica->node().committed() == core::Index(2));
  CHECK(env.replica->store().applied_index() == applied);
  CHECK(env.replica->releasable().is_zero());

  env.advance(base::seconds(10));
  env.drop();
  CHECK_FALSE(has_sent<core::VoteRequest>(env));
}

TEST_CASE("S96: a leader with a damaged store hands over, and stops leading if nobody takes over") {
  ReplicaEnv env;
  env.become_leader();
  env.replica->on_damage_found(env.now, "a table is damaged");
  env.drop();
  CHECK(has_sent<core::TimeoutNow>(env));
  for (int beat = 0; beat < 50; ++beat) {
    env.receive(2, 2, core::HeartbeatResponse{});
    env.advance(base::milliseconds(100));
  }
  CHECK_FALSE(env.replica->is_leader());
}

TEST_CASE("a single member whose store takes no more writes refuses them, and goes on reading") {
  ReplicaEnv env({.voters = 1, .tweak = {}});
  while (env.replica->node().role() == core::Role::follower) env.advance(base::milliseconds(50));
  env.drop();
  env.put("k", "v");
  env.durable(1);
  env.drop();
  env.durable(2);
  REQUIRE(env.take() == "write 1 ok revision=2\n");

  // This write is committed, and never applied.
  env.put("k", "later");
  env.drop();
  env.replica->use_store([] { throw kv::StoreDamage("a table is damaged"); });
  env.durable(3);
  env.drop();
  CHECK(env.replica->is_read_only());
  CHECK(env.proposals.back().outcome.error() == base::Errc::dropped);
  CHECK_FALSE(env.replica->has_more());
  CHECK(env.put("k", "refused").starts_with("refused"));
  env.read();
  CHECK(env.take() == "read 1 ok\n");
  CHECK(env.value_of("k") == "v");
}

TEST_CASE("a single member that meets damage before it has applied its log confirms no read") {
  // An earlier run may have answered the entries that it cannot apply.
  ReplicaEnv env({.voters = 1, .tweak = {}});
  env.replica->use_store([] { throw kv::StoreDamage("a table is damaged"); });
  while (env.replica->node().role() == core::Role::follower) env.advance(base::milliseconds(50));
  for (const std::uint64_t token : {1, 2}) {
    env.drop();
    env.durable(token);
  }
  env.drop();
  REQUIRE(env.replica->node().committed() == core::Index(2));
  env.read();
  CHECK(env.take().empty());
}

}  // namespace whitewater::replica::test
