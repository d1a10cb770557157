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

}  // namespace whitewater::replica::test
