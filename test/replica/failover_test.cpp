// Requests that are under way when a connection breaks or the leader changes (docs/decisions/0023). Member 2 leads first.
#include "catch.hpp"
#include "replica/replica_env.hpp"

namespace whitewater::replica::test {
namespace {

using core::Index;
using core::Term;

std::vector<core::Proposal> forwarded(const ReplicaEnv& env) {
  std::vector<core::Proposal> all;
  for (const core::Message& message : env.sent) {
    const auto* body = std::get_if<core::ForwardedProposals>(&message.body);
    if (body != nullptr) all.insert(all.end(), body->proposals.begin(), body->proposals.end());
  }
  return all;
}

// Member 2 has appended and committed them, as the entries from `first` on.
void commit(ReplicaEnv& env, std::uint64_t first, const std::vector<core::Proposal>& proposals) {
  core::AppendRequest append{Index(first - 1), Term(first == 2 ? 1 : 2), Index(first - 1 + proposals.size()), {}};
  for (const core::Proposal& one : proposals) {
    append.entries.push_back({Term(2), Index(first++), core::EntryType::command, one.request, one.payload});
  }
  env.receive(2, 2, std::move(append));
}

// The tag of the question that the next effects hold; zero: none.
std::uint64_t take_question(ReplicaEnv& env) {
  env.drop();
  for (const core::Message& message : env.sent) {
    if (const auto* request = std::get_if<core::ReadIndexRequest>(&message.body)) return request->tag;
  }
  return 0;
}

}  // namespace

TEST_CASE("S101: a write that a broken connection has lost is proposed again, and one that has arrived is not") {
  ReplicaEnv env;
  env.follow(2);
  env.put("a", "arrives");
  env.put("b", "is lost");
  env.drop();
  const std::vector<core::Proposal> old = forwarded(env);
  env.replica->on_link_up(env.now, core::NodeId(2));
  env.drop();
  const std::vector<core::Proposal> fence = forwarded(env);
  REQUIRE(fence.size() == 1);
  env.put("c", "is under way");
  env.drop();
  commit(env, 2, {old[0], fence[0]});
  const std::string effects = env.take_without("send");
  CHECK(env.proposals.size() == 1);
  CHECK_THAT(effects, contains_text("write 1 "));
  const std::vector<core::Proposal> again = forwarded(env);
  REQUIRE(again.size() == 1);
  CHECK(again[0].payload == old[1].payload);
  commit(env, 4, again);
  CHECK_THAT(env.take(), contains_text("write 2 "));
  CHECK(env.replica->store().current_revision() == 3);
}

TEST_CASE("S101: only a new connection to the member that has the requests says anything about them") {
  ReplicaEnv env;
  env.follow(2);
  env.put("a", "1");
  env.drop();
  env.replica->on_link_up(env.now, core::NodeId(3));
  env.put("b", "2");
  env.drop();
  const std::vector<core::Proposal> later = forwarded(env);
  REQUIRE(later.size() == 1);
  commit(env, 2, later);
  env.drop();
  CHECK(forwarded(env).empty());
}

TEST_CASE("0023: a read is asked again as soon as there is another leader, or another connection") {
  ReplicaEnv env;
  env.follow(2);
  env.read();
  REQUIRE(take_question(env) != 0);
  env.replica->on_link_up(env.now, core::NodeId(2));
  CHECK(take_question(env) != 0);
  env.receive(3, 3, core::Heartbeat{});
  env.receive(3, 3, core::ReadIndexResponse{take_question(env), false, Index(0)});
  CHECK(env.take_without("send") == "read 1 ok\n");
}

TEST_CASE("0023: a read that waits for a promised entry ends when a later term has done without that entry") {
  ReplicaEnv env;
  env.follow(2);
  env.read();
  env.receive(2, 2, core::ReadIndexResponse{take_question(env), false, Index(9)});
  env.receive_append(2, 2, 1, 2, {"a"});
  CHECK_THAT(env.take(), !contains_text("read 1"));
  env.receive(3, 3, core::AppendRequest{Index(2), Term(2), Index(3), {ReplicaEnv::command(3, 3, "b")}});
  CHECK_THAT(env.take(), contains_text("read 1 ok"));
}

TEST_CASE("0023: batches of reads overlap, and an answer confirms only those that began before its question") {
  ReplicaEnv env({.tweak = [](ReplicaOptions& options) { options.node.pipeline_interval = base::milliseconds(1); }});
  env.follow(2);
  std::vector<std::uint64_t> tags;
  for (int i = 0; i < 3; ++i) {
    env.advance(base::milliseconds(1));
    env.read();
    tags.push_back(take_question(env));
  }
  env.read();
  CHECK(take_question(env) == 0);
  env.receive(2, 2, core::ReadIndexResponse{tags[1], false, Index(0)});
  CHECK(env.take_without("send") == "read 1 ok\nread 2 ok\n");
}

}  // namespace whitewater::replica::test
