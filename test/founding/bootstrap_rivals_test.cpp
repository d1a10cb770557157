#include "bootstrap_bench.hpp"

using namespace whitewater;
using namespace whitewater::founding;

// Two clusters under one service: one stays, the other one says so and takes no clients (rule 8).

namespace {

constexpr std::uint32_t monday = 1'800'000'000;
constexpr std::uint32_t tuesday = monday + 86'400;

// A member that belongs to a cluster of its own.
struct Side : Bench {
  Side(std::uint32_t ordinal, std::uint64_t cluster, ClusterFacts facts) : Bench(ordinal), own(facts) {
    disk = {MemberState::member, base::ClusterId(cluster),         0, {}, facts.founded_at,
            facts.is_rebuilt,    facts.is_rebuilt && facts.is_lone};
    start();
    see(facts.has_data);
  }
  void see(bool has_data, bool has_leader = true) {
    ClusterView view{base::Term(2), base::Index(7), {{options.node_id, options.advertise}}};
    if (!own.is_lone) view.members.push_back({base::NodeId(900), "whitewater-9.ww:8090"});
    view.revision = (1ULL << own.revision_bits) / 2;
    view.is_in_configuration = true;
    view.has_data = has_data;
    view.is_without_leader = !has_leader;
    fsm->on_cluster_view(std::move(view));
  }
  PeerInfo answer(const PeerInfo& sender) {
    fsm->on_request(now, 1, Hello{sender});
    return std::get<HelloReply>(all<SendReply>().front().reply).info;
  }
  bool is_outranked() const { return fsm->status().is_outranked; }
  void wait(base::Duration duration) {
    now = now + duration;
    fsm->on_tick(now);
    take();
  }

  ClusterFacts own;
};

constexpr ClusterFacts restored_alone{
    .is_stated = true, .has_data = true, .founded_at = tuesday, .is_rebuilt = true, .is_lone = true};

// HELLO in both directions.
void meet(Side& a, Side& b) {
  const auto info_of_a = a.answer(a.peer(3));
  a.answer(b.answer(info_of_a));
}

}  // namespace

TEST_CASE(
    "rule 8: of two clusters the one with data stays, else the rebuilt one, else the older one, else that of the smaller id",
    "[bootstrap]") {
  struct Row {
    ClusterFacts goes;
    ClusterFacts stays;
    std::string reason;
  };
  const Row row =
      GENERATE(Row{{true, false, monday}, {true, true, tuesday}, "holds data, while the other one holds none"},
               Row{{true, false, tuesday}, {true, false, monday}, "was founded first"},
               Row{{true, true, tuesday}, {true, true, monday}, "was founded first"},
               Row{{true, true, monday}, {true, true, tuesday, true}, "was rebuilt to replace the other one"},
               Row{{true, true, monday, true}, {true, true, tuesday, true}, "was rebuilt last"},
               Row{{true, true, monday}, {true, true, 0}, "was founded first"},
               Row{{true, true, monday}, {true, true, monday}, "has the smaller id, with all else equal"});
  Side loser(0, 9, row.goes);
  Side winner(1, 5, row.stays);
  meet(loser, winner);
  REQUIRE(loser.is_outranked());
  REQUIRE_FALSE(winner.is_outranked());
  REQUIRE(loser.reason().find("cluster 0000000000000005 also answers under this service (whitewater-1 at "
                              "whitewater-1.ww:8090) and stays, for it " +
                              row.reason + ": this member takes no clients. ") != std::string::npos);
  REQUIRE(winner.reason().find("(whitewater-0 at whitewater-0.ww:8090) and has to go, for this one " + row.reason) !=
          std::string::npos);
  for (const Side* side : {&loser, &winner}) {
    const std::string check = "Check that cluster 0000000000000005 has a ready majority (`whitewater members`)";
    REQUIRE(side->reason().find(check + (row.goes.has_data ? ", and save a snapshot of cluster 0000000000000009" : "") +
                                ". Only then empty the data directories of cluster 0000000000000009") !=
            std::string::npos);
  }
  REQUIRE(loser.phase() == BootstrapPhase::joined);  // no member leaves by itself
  REQUIRE(loser.all<Persist>().empty());
}

TEST_CASE("rule 8: whatever two clusters know of themselves, exactly one of them goes", "[bootstrap]") {
  std::vector<ClusterFacts> all;
  for (const bool has_data : {false, true}) {
    for (const std::uint32_t founded_at : {0U, monday, tuesday}) all.push_back({true, has_data, founded_at});
  }
  for (const auto& mine : all) {
    for (const auto& theirs : all) {
      Side a(0, 9, mine);
      Side b(1, 5, theirs);
      meet(a, b);
      REQUIRE(a.is_outranked() != b.is_outranked());
    }
  }
}

TEST_CASE("rule 8: a cluster that holds data never goes for one whose version does not say what it holds",
          "[bootstrap]") {
  for (const bool has_data : {false, true}) {
    Side side(0, 9, {true, has_data, monday});
    side.answer(member_of(side.peer(1), 5));
    REQUIRE(side.is_outranked() != has_data);
  }
}

TEST_CASE("rule 8: a verdict follows the facts, and ends with the other cluster", "[bootstrap]") {
  Side side(0, 9, {true, false, tuesday});
  auto other = member_of(side.peer(1), 5);
  other.members.push_back({base::NodeId(901), "whitewater-8.ww:8090"});
  other.cluster = {.is_stated = true, .founded_at = monday, .has_leader = true};
  side.answer(other);
  REQUIRE(side.is_outranked());
  side.see(true);  // its first key
  side.wait(seconds(1));
  REQUIRE_FALSE(side.is_outranked());
  other.cluster.has_data = true;
  side.answer(other);
  REQUIRE(side.is_outranked());
  // Only a joiner of that cluster is left, which does not prove that the cluster exists.
  auto joiner = other;
  joiner.members.clear();
  side.wait(seconds(40));
  side.answer(joiner);
  side.wait(seconds(30));
  REQUIRE_FALSE(side.is_outranked());
  REQUIRE(side.fsm->status().other_cluster == base::ClusterId(5));
  side.wait(seconds(60));
  REQUIRE(side.fsm->status().other_cluster.is_zero());
  REQUIRE(side.reason() == "belongs to cluster 0000000000000009");
}

TEST_CASE("a member knows from the others what its cluster holds before its own store does", "[bootstrap]") {
  Side side(0, 9, {true, false, tuesday});
  auto mate = member_of(side.peer(2), 9);
  mate.cluster = {true, true, tuesday};
  side.answer(mate);
  auto other = member_of(side.peer(1), 5);
  other.cluster = {true, false, monday};
  REQUIRE(side.answer(other).cluster ==
          ClusterFacts{.is_stated = true, .has_data = true, .founded_at = tuesday, .has_leader = true});
  REQUIRE_FALSE(side.is_outranked());
}

// Addresses of pods are used again by others.
TEST_CASE("rule 8: a member of an unrelated release never ends this one", "[bootstrap]") {
  Side side(0, 9, {true, false, tuesday});
  auto other = member_of(side.peer(1), 5);
  other.cluster = {true, true, monday};
  SECTION("with another token") { other.token = "u"; }
  SECTION("of the same names in another namespace") { other.advertise = "whitewater-1.staging:8090"; }
  SECTION("of another name") {
    other.name = "other-1";
    other.advertise = "other-1.ww:8090";
  }
  SECTION("at an address that discovery does not know") { other.advertise = "10.0.0.9:8090"; }
  SECTION("at an address that only an old answer holds") {
    discovery::PeerSet set;
    set.peers.push_back(discovery::make_candidate("whitewater-1", {"whitewater-1.ww", 8090}));
    set.peers.front().is_current = false;
    side.fsm->on_peers(side.now, set);
  }
  SECTION("that waits for a cluster which may be gone") { other.members.clear(); }
  side.answer(other);
  REQUIRE_FALSE(side.is_outranked());
  REQUIRE(side.fsm->status().other_cluster == base::ClusterId(5));  // it is reported all the same
}

// With the Kubernetes API discovery gives addresses, and members advertise names.
TEST_CASE("a rival is known by its pod's name where discovery has another form of its address", "[bootstrap]") {
  Side side(0, 9, {true, false, tuesday});
  discovery::PeerSet set;
  set.peers.push_back(discovery::make_candidate("whitewater-1", {"10.0.0.1", 8090}));
  side.fsm->on_peers(side.now, set);
  auto other = member_of(side.peer(1), 5);
  other.cluster = {true, true, monday};
  side.answer(other);
  REQUIRE(side.is_outranked());
}

TEST_CASE("a member that another cluster's member takes for its own asks around at once", "[bootstrap]") {
  Side side(0, 9, {true, false, tuesday});
  for (const auto& send : side.all<SendExchange>()) side.fsm->on_exchange_failed(side.now, send.id, "refused");
  side.wait(seconds(1));
  for (const auto& send : side.all<SendExchange>()) side.fsm->on_exchange_failed(side.now, send.id, "refused");
  side.wait(seconds(1));
  REQUIRE(side.all<SendExchange>().empty());  // ten seconds while all is calm
  side.fsm->on_member_heard(side.now, base::ClusterId(5), "whitewater-1", "whitewater-1.ww:8090");
  REQUIRE_FALSE(side.all<SendExchange>().empty());
}

TEST_CASE("S89: an outranked member says so, and reports no joiner to its leader", "[bootstrap]") {
  Side old(0, 9, {true, true, monday});
  PeerInfo joiner = member_of(old.peer(2), 9);
  joiner.members.clear();
  joiner.commit = {};
  const auto is_reported = [&](const PeerInfo& peer) {
    (void)old.all<PeerSeen>();
    old.fsm->on_request(old.now, 1, Hello{peer});
    return !old.all<PeerSeen>().empty();
  };
  REQUIRE(is_reported(joiner));

  Side rebuilt(1, 5, {true, true, tuesday, true});
  meet(old, rebuilt);
  CHECK_FALSE(is_reported(joiner));
  CHECK(old.answer(joiner).cluster.is_outranked);
  CHECK_FALSE(rebuilt.answer(joiner).cluster.is_outranked);
  joiner.commit = base::Index(3);  // a former member still has to learn of its removal
  CHECK(is_reported(joiner));
}

TEST_CASE("S89: a stray restored member never outranks a cluster that has a leader", "[bootstrap]") {
  const bool is_rebuilt = GENERATE(false, true);
  Side healthy(0, 9, {true, true, monday, is_rebuilt});
  Side stray(1, 5, restored_alone);
  const auto check_verdict = [&](Side& side) {
    meet(side, stray);
    CHECK_FALSE(side.is_outranked());
    CHECK(stray.is_outranked());
    CHECK(side.reason().find("empty the data directories of cluster 0000000000000005") != std::string::npos);
  };
  check_verdict(healthy);
  healthy.see(true, false);  // an election
  healthy.wait(seconds(5));
  check_verdict(healthy);
  Side restarted(0, 9, {true, true, monday, is_rebuilt});
  restarted.see(true, false);
  check_verdict(restarted);
}

TEST_CASE("S89: a single restored member replaces a cluster that has no leader, until that one has one",
          "[bootstrap]") {
  Side old(0, 9, {true, true, monday});
  old.see(true, false);
  Side restored(1, 5, restored_alone);
  meet(old, restored);
  CHECK(old.is_outranked());
  CHECK_FALSE(restored.is_outranked());
  CHECK(old.reason().find("can get its majority back, start its other members") != std::string::npos);
  old.see(true);
  meet(old, restored);
  CHECK_FALSE(old.is_outranked());
  CHECK(restored.is_outranked());
}

TEST_CASE("S89: a stray restored member that lists only itself gives way to the cluster that counts it",
          "[bootstrap]") {
  const bool is_counted = GENERATE(false, true);
  Side stray(1, 5, restored_alone);
  discovery::PeerSet set;
  set.is_list = true;
  stray.fsm->on_peers(stray.now, set);
  auto healthy = member_of(stray.peer(0), 9);
  healthy.advertise = "10.0.0.9:8090";
  healthy.cluster = {.is_stated = true, .has_data = true, .founded_at = monday, .has_leader = true};
  if (is_counted) healthy.members.push_back({base::NodeId(77), stray.options.advertise});
  stray.answer(healthy);
  CHECK(stray.is_outranked() == is_counted);
}

TEST_CASE("S89: a joiner stays with its cluster beside a stray restored member", "[bootstrap]") {
  Side joiner(0, 9, {true, false, monday});
  joiner.fsm->on_cluster_view({});
  auto mate = member_of(joiner.peer(2), 9);
  mate.cluster = {.is_stated = true, .has_data = true, .founded_at = monday, .has_leader = true};
  joiner.answer(mate);
  auto stray = member_of(joiner.peer(1), 5);
  stray.cluster = restored_alone;
  joiner.answer(stray);
  CHECK_FALSE(joiner.is_outranked());
}

TEST_CASE("S168: a cluster with a leader outranks an older trial, whatever that one holds", "[bootstrap]") {
  const bool is_lone = GENERATE(false, true);
  Side trial(1, 5,
             {.is_stated = true, .has_data = true, .founded_at = monday, .is_lone = is_lone, .revision_bits = 20});
  trial.see(true, is_lone);  // One member that is left of a trial with three has no leader.
  Side real(0, 9, {.is_stated = true, .has_data = true, .founded_at = tuesday, .revision_bits = 3});
  meet(real, trial);
  CHECK_FALSE(real.is_outranked());
  CHECK(trial.is_outranked());
  CHECK(trial.fsm->status().is_stray);
  CHECK(real.reason().find("empty the data directories of cluster 0000000000000005") != std::string::npos);
}

TEST_CASE("S168: without a majority on either side, the cluster with more writes outranks an older one",
          "[bootstrap]") {
  Side trial(1, 5, {.is_stated = true, .has_data = true, .founded_at = monday, .is_lone = true, .revision_bits = 2});
  Side real(0, 9,
            {.is_stated = true,
             .has_data = true,
             .founded_at = tuesday,
             .is_lone = GENERATE(false, true),
             .revision_bits = 9});
  real.see(true, real.own.is_lone);
  meet(real, trial);
  CHECK_FALSE(real.is_outranked());
  CHECK(trial.reason().find("has taken more writes") != std::string::npos);
}

TEST_CASE("S168: a single member of an earlier version, which does not say that it is alone, outranks no majority",
          "[bootstrap]") {
  Side real(0, 9, {true, true, tuesday});
  auto trial = member_of(real.peer(1), 5);
  trial.members = {{trial.node_id, trial.advertise}};
  trial.cluster = {.is_stated = true, .has_data = true, .founded_at = monday, .has_leader = true};
  real.answer(trial);
  CHECK_FALSE(real.is_outranked());
}

TEST_CASE("S168: the members of a working cluster never count as stray, also while it is empty", "[bootstrap]") {
  Side trial(1, 5, {.is_stated = true, .has_data = true, .founded_at = monday, .is_lone = true});
  Side empty(0, 9, {true, false, tuesday});
  empty.see(false, GENERATE(false, true));
  meet(empty, trial);
  CHECK(empty.is_outranked());
  CHECK_FALSE(empty.fsm->status().is_stray);
}

TEST_CASE("another cluster is forgotten as soon as the address of its only member answers without it", "[bootstrap]") {
  Side trial(1, 5, {.is_stated = true, .founded_at = monday, .is_lone = true});
  Side real(0, 9, {true, true, tuesday});
  meet(real, trial);
  REQUIRE(real.fsm->status().other_cluster == base::ClusterId(5));
  real.answer(real.peer(2));
  CHECK(real.fsm->status().other_cluster == base::ClusterId(5));
  real.answer(real.peer(1));
  CHECK(real.fsm->status().other_cluster.is_zero());
}

TEST_CASE("S168: a new member joins the working cluster, although a trial answers too", "[bootstrap]") {
  Bench fresh(2);
  fresh.start();
  auto real = member_of(fresh.peer(0), 9);
  real.members = {{real.node_id, real.advertise}, {base::NodeId(900), "whitewater-9.ww:8090"}};
  real.cluster = {.is_stated = true, .has_data = true, .founded_at = tuesday, .has_leader = true};
  auto trial = member_of(fresh.peer(1), 5);
  trial.members = {{trial.node_id, trial.advertise}};
  trial.cluster = {.is_stated = true, .has_data = true, .founded_at = monday, .has_leader = true};
  fresh.round({real, trial});
  CHECK(fresh.persist().cluster_id == base::ClusterId(9));
}

TEST_CASE("S168: a new member that has seen two clusters joins the remaining one if the other never held data",
          "[bootstrap]") {
  const bool had_data = GENERATE(false, true);
  Bench fresh(2);
  fresh.start();
  auto real = member_of(fresh.peer(0), 9);
  real.cluster = {.is_stated = true, .has_data = true, .founded_at = tuesday, .has_leader = true};
  auto trial = member_of(fresh.peer(1), 5);
  trial.cluster = {.is_stated = true, .has_data = had_data, .founded_at = monday, .has_leader = true};
  fresh.round({real, trial});
  trial.cluster.has_data = false;  // as a member says it that is still catching up
  fresh.round({real, trial});
  REQUIRE(fresh.phase() == BootstrapPhase::refused);
  fresh.round({real, fresh.peer(1)});
  if (had_data) {
    CHECK(fresh.phase() == BootstrapPhase::refused);
    CHECK(fresh.all<Persist>().empty());
  } else {
    CHECK(fresh.persist().cluster_id == base::ClusterId(9));
  }
}

TEST_CASE("S168: a new member founds nothing after two clusters without data have fallen silent", "[bootstrap]") {
  Bench fresh(0);
  fresh.start();
  auto one = member_of(fresh.peer(1), 9);
  auto other = member_of(fresh.peer(2), 5);
  one.cluster = other.cluster = {.is_stated = true, .founded_at = monday, .has_leader = true};
  fresh.round({one, other});
  for (int round = 0; round < 3; ++round) fresh.round({fresh.peer(1), fresh.peer(2)});
  CHECK(fresh.phase() == BootstrapPhase::refused);
  CHECK(fresh.all<Persist>().empty());
}

TEST_CASE("S169: a single member knows when all its peers have answered, and waits for nobody if it has none",
          "[bootstrap]") {
  Side side(0, 9, {.is_stated = true, .founded_at = monday, .is_lone = true});
  side.now = side.now + seconds(1);
  side.fsm->on_tick(side.now);
  const auto questions = side.all<SendExchange>();
  REQUIRE(questions.size() == 2);
  for (const SendExchange& question : questions) {
    CHECK_FALSE(side.fsm->has_asked_all());
    side.fsm->on_exchange_failed(side.now, question.id, "refused");
  }
  CHECK(side.fsm->has_asked_all());

  side.fsm = std::make_unique<cluster::BootstrapFsm>(side.options, side.disk, side.now);
  side.fsm->on_tick(side.now);
  CHECK_FALSE(side.fsm->has_asked_all());
  side.peers({0});
  CHECK(side.fsm->has_asked_all());
}
