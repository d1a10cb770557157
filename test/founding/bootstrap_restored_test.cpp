#include "bootstrap_bench.hpp"

// Members with restored data, members that wait for some, and clusters that replace others (rule 10).
namespace whitewater::founding {
namespace {

PeerInfo holding(PeerInfo info, const std::string& origin) {
  info.token = founding_token(info.token, origin);
  return info;
}

void settle_with(Bench& bench, const std::vector<PeerInfo>& answers) {
  for (int rounds = 0; rounds < 4; ++rounds) bench.round(answers);
}

}  // namespace

TEST_CASE("S83: founders with the same restored data found, also beside an empty member that is none") {
  Bench first(0);
  first.options.origin = "aa";
  first.start();
  first.peers({0, 1, 2, 3});
  settle_with(first, {holding(first.peer(1), "aa"), holding(first.peer(2), "aa"), first.peer(3)});
  CHECK(decode_founder_set(first.persist().founders)->token == founding_token("t", "aa"));
}

TEST_CASE("S83: founders with other data, or with none, neither prepare nor promise") {
  const auto [own, other] = GENERATE(table<std::string, std::string>({{"aa", "bb"}, {"aa", ""}, {"", "bb"}}));
  Bench first(0);
  first.options.origin = own;
  first.start();
  settle_with(first, {holding(first.peer(1), own), holding(first.peer(2), other)});
  CHECK(first.all<Persist>().empty());
  CHECK(first.reason().ends_with("restore every founder from the same backup, with the same flags"));

  Bench second(1);
  second.options.origin = own;
  second.start();
  FounderSet set = second.set();
  set.token = founding_token("t", other);
  CHECK_FALSE(second.ask(second.prepare(set)).accepted);
}

TEST_CASE("S83: a member with restored data joins no cluster, and founds once that cluster is gone") {
  Bench first(0);
  first.options.origin = "aa";
  first.start();
  first.fsm->on_request(first.now, 1, Hello{member_of(first.peer(1), 9)});
  settle_with(first, {member_of(first.peer(1), 9), holding(first.peer(2), "aa")});
  CHECK(first.all<Persist>().empty());
  CHECK(first.phase() == BootstrapPhase::refused);
  settle_with(first, {holding(first.peer(1), "aa"), holding(first.peer(2), "aa")});
  CHECK(first.persist().state == MemberState::prepared);
}

TEST_CASE("S83: a member that awaits a restore founds nothing empty, and joins a cluster that exists") {
  Bench waiting(GENERATE(0U, 1U));
  waiting.options.awaits_restore = true;
  waiting.start();
  settle_with(waiting, {waiting.peer(0), waiting.peer(1), waiting.peer(2)});
  CHECK(waiting.all<Persist>().empty());
  CHECK_FALSE(waiting.ask(waiting.prepare(waiting.set())).accepted);
  settle_with(waiting, {member_of(waiting.peer(2), 9)});
  CHECK(waiting.persist().cluster_id == base::ClusterId(9));
}

TEST_CASE("a member that is told to wait for no restore founds an empty cluster") {
  Bench waiting(0);
  waiting.options.awaits_restore = true;
  waiting.start();
  settle_with(waiting, {waiting.peer(1), waiting.peer(2)});
  REQUIRE(waiting.all<Persist>().empty());
  waiting.fsm->on_restore_waived(waiting.now);
  settle_with(waiting, {waiting.peer(1), waiting.peer(2)});
  CHECK(waiting.persist().state == MemberState::prepared);
}

TEST_CASE("S89: an empty member joins the rebuilt cluster, though a member of the old one answers too") {
  Bench empty(0);
  empty.start();
  PeerInfo rebuilt = member_of(empty.peer(2), 7);
  rebuilt.cluster = {true, true, 1'800'000'000, true};
  empty.round({member_of(empty.peer(1), 9), rebuilt});
  const BootstrapMeta joined = empty.persist();
  CHECK(joined.cluster_id == base::ClusterId(7));
  CHECK(joined.is_rebuilt);
}

TEST_CASE("S89: an empty member joins the cluster that has a leader, and not a stray restored member") {
  Bench empty(0);
  empty.start();
  PeerInfo healthy = member_of(empty.peer(1), 9);
  healthy.members.push_back({base::NodeId(900), "whitewater-9.ww:8090"});
  healthy.cluster = {.is_stated = true, .has_data = true, .has_leader = true};
  PeerInfo stray = member_of(empty.peer(2), 7);
  stray.cluster = {.is_stated = true, .has_data = true, .is_rebuilt = true, .is_lone = true};
  empty.round({healthy, stray});
  CHECK(empty.persist().cluster_id == base::ClusterId(9));
}

TEST_CASE("S89: an empty member does not join a replaced cluster that answers first") {
  Bench empty(0);
  empty.start();
  const std::uint32_t knowing = GENERATE(1, 2);
  std::vector<PeerInfo> old = {member_of(empty.peer(1), 9), member_of(empty.peer(2), 9)};
  old[knowing - 1].cluster = {.is_stated = true, .has_data = true, .is_outranked = true};
  empty.round(old);
  REQUIRE(empty.all<Persist>().empty());
  CHECK(empty.fsm->status().reason.find("gives way to another cluster") != std::string::npos);

  PeerInfo rebuilt = member_of(empty.peer(2), 7);
  rebuilt.cluster = {true, true, 1'800'000'000, true};
  empty.round({old[0], rebuilt});
  CHECK(empty.persist().cluster_id == base::ClusterId(7));
}

}  // namespace whitewater::founding
