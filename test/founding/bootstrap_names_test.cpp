#include "bootstrap_bench.hpp"
#include "bootstrap_env.hpp"

using namespace whitewater;
using namespace whitewater::founding;

// Rule 9: which names found a cluster where a count or a list is stated.

namespace {

WorldOptions named(std::vector<std::string> names, bool is_list) {
  WorldOptions options;
  options.members = options.expect = static_cast<std::uint32_t>(names.size());
  options.names = std::move(names);
  options.is_list = is_list;
  return options;
}

void start_all(BootstrapWorld& world) {
  for (std::size_t i = 0; i < world.size(); ++i) world.start(i);
}

bool says(const BootstrapStatus& status, const std::string& text) {
  return status.reason.find(text) != std::string::npos;
}

}  // namespace

TEST_CASE("rule 9: the members of a stated list found their cluster whatever they are called", "[bootstrap]") {
  const std::vector<std::string> names =
      GENERATE(std::vector<std::string>{"node-1", "node-2", "node-3"}, std::vector<std::string>{"s1", "s2", "s3"},
               std::vector<std::string>{"db-a", "db-b", "db-c"}, std::vector<std::string>{"alpha", "beta", "gamma"},
               std::vector<std::string>{"web1.example", "web2.example", "web3.example"},
               std::vector<std::string>{"db-5", "db-6", "db-7"}, std::vector<std::string>{"db-1", "web-1", "x"},
               std::vector<std::string>{"a", "b"}, std::vector<std::string>{"n-8", "n-9", "n-10", "n-11", "n-12"});
  BootstrapWorld world(named(names, true));
  const auto begin = world.now();
  start_all(world);
  INFO(names.front() << "\n" << world.describe());
  const bool is_formed = world.run_until_formed(seconds(20));
  INFO(world.describe());
  REQUIRE(is_formed);
  REQUIRE(world.now() - begin < seconds(5));
  for (std::size_t i = 0; i < world.size(); ++i) {
    REQUIRE(world.member(i).found->configuration.voters.size() == names.size());
  }
}

TEST_CASE("rule 9: with a stated count names that begin at 1 or have no number found once nobody else is seen",
          "[bootstrap]") {
  auto options =
      named(GENERATE(std::vector<std::string>{"alpha", "beta", "gamma"}, std::vector<std::string>{"s1", "s2", "s3"},
                     std::vector<std::string>{"ww-1", "ww-2", "ww-3"}, std::vector<std::string>{"ww-1", "ww-2"}),
            false);
  BootstrapWorld world(options);
  const auto begin = world.now();
  start_all(world);
  INFO(options.names.front());
  REQUIRE(world.run_until_formed(seconds(30)));
  REQUIRE(world.now() - begin >= seconds(10));
  REQUIRE(world.now() - begin < seconds(15));
}

TEST_CASE("rule 9: a member of a list waits for each of the others by its name", "[bootstrap]") {
  BootstrapWorld world(named({"node-1", "node-2", "node-3"}, true));
  world.start(0);
  world.start(1);
  world.run_for(seconds(600));
  REQUIRE(world.member(0).fsm->status().reason ==
          "waiting for 3 peers: seen node-1, node-2; missing node-3 (connection refused)");
  REQUIRE(world.member(1).disk.state == MemberState::fresh);
}

// Two halves that do not see each other would each be complete.
TEST_CASE("rule 9: more members than the count found nothing unless their names select the founders", "[bootstrap]") {
  auto options = named({"a", "b", "c", "d", "e", "f"}, false);
  options.expect = 3;
  BootstrapWorld world(options);
  SECTION("all answer") {
    start_all(world);
    world.run_for(seconds(60));
    REQUIRE(
        says(world.member(0).fsm->status(),
             "more than 3 members exist, and their names do not say which of them found the cluster; seen a, b, c"));
    REQUIRE(world.member(0).fsm->status().next_step.find("--bootstrap-expect 6") == 0);
  }
  SECTION("the others are known and silent") {
    for (std::size_t i = 0; i < 3; ++i) world.start(i);
    world.run_for(seconds(60));
    REQUIRE(says(world.member(0).fsm->status(), "known and silent: d (connection refused)"));
  }
  for (std::size_t i = 0; i < world.size(); ++i) REQUIRE(world.member(i).disk.state == MemberState::fresh);
}

// Pods 0 to 2 are a cluster whose nodes are late; 3 to 5 were added to it, and the count was not raised.
TEST_CASE("rule 9: new pods of a StatefulSet found nothing while the first ones are away", "[bootstrap]") {
  WorldOptions options;
  options.members = 6;
  options.expect = 3;
  BootstrapWorld world(options);
  for (std::size_t i = 0; i < 3; ++i) world.hide(i, true);
  for (std::size_t i = 3; i < 6; ++i) world.start(i);
  world.run_for(seconds(3600));
  for (std::size_t i = 3; i < 6; ++i) REQUIRE(world.member(i).disk.state == MemberState::fresh);
  const auto& status = world.member(3).fsm->status();
  REQUIRE(says(status, "whitewater-3 is not among the 3 founders"));
  REQUIRE(status.next_step.find("--bootstrap-first 3") != std::string::npos);
}

TEST_CASE("rule 9: a stated first ordinal is where the founders begin", "[bootstrap]") {
  WorldOptions options;
  options.first = 5;
  BootstrapWorld world(options);
  for (std::size_t i = 0; i < 3; ++i) world.member(i).options.first = 5;
  const auto begin = world.now();
  start_all(world);
  const bool is_formed = world.run_until_formed(seconds(20));
  INFO(world.describe());
  REQUIRE(is_formed);
  REQUIRE(world.now() - begin < seconds(5));
}

TEST_CASE("rule 9: the StatefulSet states the first ordinal", "[bootstrap]") {
  Bench bench(0);
  bench.options.name = "whitewater-2";
  bench.start();
  SECTION("it begins at 0: the missing pods exist") {
    bench.fsm->on_replicas(bench.now, {3, 0});
    bench.peers({1, 2, 3});
    for (int i = 0; i < 30; ++i) bench.round({bench.peer(1), bench.peer(3)});
    REQUIRE(bench.all<Persist>().empty());
    REQUIRE(bench.reason() ==
            "waiting for 3 peers: seen whitewater-1, whitewater-2; missing whitewater-0 (no SRV record)");
  }
  SECTION("it begins at 7") {
    bench.fsm->on_replicas(bench.now, {3, 7});
    bench.round({bench.peer(1), bench.peer(3)});
    REQUIRE(bench.reason().find("whitewater-2 is not among the 3 founders") == 0);
  }
}

TEST_CASE("rule 9: a member that the list does not name says so, and joins", "[bootstrap]") {
  Bench bench(0, 2);
  bench.options.name = "delta";
  bench.options.advertise = "delta:8090";
  bench.fsm = std::make_unique<cluster::BootstrapFsm>(bench.options, bench.disk, bench.now);
  discovery::PeerSet list;
  list.is_list = true;
  list.peers = {discovery::make_candidate("alpha", {"10.0.0.1", 8090}),
                discovery::make_candidate("beta", {"10.0.0.2", 8090})};
  bench.fsm->on_peers(bench.now, list);
  auto beta = bench.peer(1);
  beta.name = "beta";
  const auto answer = [&](bool is_at_first) {
    bench.now = bench.now + milliseconds(2100);
    bench.fsm->on_tick(bench.now);
    for (const auto& send : bench.all<SendExchange>()) {
      if (send.address.host == "10.0.0.2") {
        bench.fsm->on_reply(bench.now, send.id, HelloReply{beta});
      } else if (is_at_first) {
        bench.fsm->on_reached_itself(bench.now, send.id);
      } else {
        bench.fsm->on_exchange_failed(bench.now, send.id, "connection refused");
      }
    }
  };
  answer(false);
  REQUIRE(bench.reason() ==
          "delta is not in the list of peers (alpha, beta), so it founds no cluster; waiting for theirs, to join it");
  answer(true);  // the list calls it alpha
  REQUIRE(bench.reason().find("beta sees other members than this one") == 0);
  REQUIRE(bench.all<Persist>().empty());
}

// Host names of several sites, which begin with the same label: "whitewater-0.east", "whitewater-0.west".
struct Sites : Bench {
  explicit Sites(std::uint32_t expect, const std::vector<std::string>& sites, int count) : Bench(0, expect) {
    options.single = expect == 1;
    options.advertise = "whitewater-0." + sites.front() + ":8090";
    fsm = std::make_unique<cluster::BootstrapFsm>(options, disk, now);
    discovery::PeerSet set;
    for (const auto& site : sites) {
      for (int i = 0; i < count; ++i) {
        const auto name = "whitewater-" + std::to_string(i);
        set.peers.push_back(discovery::make_candidate(name, {name + "." + site, 8090}));
      }
    }
    fsm->on_peers(now, set);
  }
  // Peers at `site` answer, all others are silent.
  void round(const std::string& site) {
    now = now + milliseconds(2100);
    fsm->on_tick(now);
    for (const auto& send : all<SendExchange>()) {
      if (!send.address.host.ends_with(site)) {
        fsm->on_exchange_failed(now, send.id, "no answer in time");
        continue;
      }
      auto info = peer(static_cast<int>(*discovery::ordinal_of(discovery::pod_name_of(send.address.host))));
      info.node_id = base::NodeId(info.node_id.value + 500);
      info.advertise = describe(send.address);
      fsm->on_reply(now, send.id, HelloReply{info});
    }
  }
};

TEST_CASE("rule 6: a single founder does not found while another peer has its name", "[bootstrap]") {
  Sites bench(1, {"east", "west"}, 1);
  for (int i = 0; i < 3; ++i) bench.round("west");
  INFO(bench.reason());
  REQUIRE(bench.reason().find("runs under this member's name") != std::string::npos);
  REQUIRE(bench.all<Persist>().empty());
}

TEST_CASE("rule 7: a silent peer stops the founding although another one of its number answers", "[bootstrap]") {
  Sites bench(0, {"east", "west"}, 3);
  for (int i = 0; i < 20; ++i) bench.round("east");
  REQUIRE(bench.reason().find("it may belong to a cluster, so nothing is founded") != std::string::npos);
  REQUIRE(bench.all<Persist>().empty());
}

TEST_CASE("rule 9: names from 1 do not found while a silent pod with the number 0 exists", "[bootstrap]") {
  Bench bench(2);
  bench.start();
  bench.peers({0, 1, 2, 3});
  for (int i = 0; i < 30; ++i) bench.round({bench.peer(1), bench.peer(3)});
  REQUIRE(bench.reason() ==
          "waiting for 3 peers: seen whitewater-1, whitewater-2; missing whitewater-0 (connection refused)");
  REQUIRE(bench.all<Persist>().empty());
}

// An earlier version founds only with names that count from 0, and does not tell which members it sees.
TEST_CASE("rule 9: beside an earlier version nothing is promised, and the status says why", "[bootstrap]") {
  Bench bench(1);
  bench.start();
  bench.peers({1, 2, 3});
  for (int i = 0; i < 30; ++i) bench.round({bench.peer(2), bench.peer(3)});
  REQUIRE(bench.all<Persist>().empty());
  REQUIRE(bench.reason() ==
          "whitewater-2 sees other members than this one, or not all yet; an earlier version founds only with names "
          "that count from 0");
}

TEST_CASE("rule 9: a founder promises only the set that it sees itself", "[bootstrap]") {
  Bench bench(2);
  bench.start();
  auto set = bench.set();
  for (std::uint32_t i = 0; i < 3; ++i) {
    const auto name = "whitewater-" + std::to_string(i + 1);
    set.founders[i] = {name, base::NodeId(101 + i), name + ".ww:8090"};
  }
  REQUIRE(bench.ask(bench.prepare(set)).reason == "whitewater-2 sees another set of founders");
  bench.peers({1, 2, 3});
  auto one = bench.peer(1);
  auto three = bench.peer(3);
  one.observed_hash = three.observed_hash = member_hash(set);
  for (int i = 0; i < 2; ++i) bench.round({one, three});
  REQUIRE(bench.ask(bench.prepare(set), true).accepted);
}

TEST_CASE("rule 9: a single founder on a machine may have any name", "[bootstrap]") {
  Bench bench(1, 1);
  bench.options.single = true;
  bench.fsm = std::make_unique<cluster::BootstrapFsm>(bench.options, bench.disk, bench.now);
  discovery::PeerSet nobody;
  nobody.is_list = GENERATE(true, false);
  bench.fsm->on_peers(bench.now, nobody);
  REQUIRE(bench.all<Persist>().size() == (nobody.is_list ? 1 : 0));
  if (!nobody.is_list) REQUIRE(bench.fsm->status().next_step.find("--bootstrap-first 1") != std::string::npos);
}

TEST_CASE("founders stand in the order of their numbers", "[bootstrap]") {
  REQUIRE(is_name_before("n-9", "n-10"));
  REQUIRE(is_name_before("a-2", "b-1"));
  REQUIRE(is_name_before("alpha", "beta"));
  REQUIRE_FALSE(is_name_before("n-9", "n-9"));
  auto set = Bench(0).set();
  REQUIRE(counts_from(set, 0));
  REQUIRE_FALSE(counts_from(set, 1));
  std::swap(set.founders[1], set.founders[2]);
  REQUIRE_FALSE(counts_from(set, 0));
  REQUIRE_FALSE(refusal_of(set).empty());
}

TEST_CASE("a single SRV record founds a cluster of one only at its own member", "[bootstrap]") {
  const std::uint32_t ordinal = GENERATE(0U, 1U);
  Bench bench(ordinal, 0);
  bench.fsm = std::make_unique<cluster::BootstrapFsm>(bench.options, bench.disk, bench.now);
  discovery::CandidateBook records("dns", "no SRV record");
  records.treat_as_list();
  bench.fsm->on_peers(bench.now, records.set());
  REQUIRE(bench.reason() == "the list of founders is not known yet (no SRV record)");
  records.on_answer(bench.now, {discovery::make_candidate("whitewater-1.ww:8090", {"whitewater-1.ww", 8090})},
                    seconds(5));
  bench.fsm->on_peers(bench.now, records.set());
  auto listed = bench.peer(1);
  listed.expect = 1;
  bench.round({listed});
  REQUIRE(bench.all<Persist>().size() == ordinal);
  if (ordinal == 0) REQUIRE(bench.fsm->status().next_step.ends_with("add an SRV record for whitewater-0.ww:8090"));
}
