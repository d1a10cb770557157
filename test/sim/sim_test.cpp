// The simulator as a whole: determinism, options, and that each checker outside the replicas fires on what it is for.
#include "sim/cluster.hpp"

#include "catch.hpp"

using namespace whitewater;
using namespace whitewater::sim;

namespace {

// A seed that has shown a fault keeps its order of events, which slices, users and pulses would change.
SimOptions options_as_found(std::uint64_t seed) {
  SimOptions options = draw_options(seed);
  options.slice_units = options.pulses = options.slow_links_interval_ms = 0;
  options.narrow_links_interval_ms = options.narrow_trial = options.anonymous = 0;
  options.access_interval_ms = options.quota_interval_ms = 0;
  options.damage_interval_ms = options.edit_interval_ms = options.compares = options.cut_interval_ms = 0;
  return options;
}

SimOptions quiet_options(std::uint64_t seed) {
  SimOptions options;
  options.seed = seed;
  options.duration_ms = 1500;
  return options;
}

void check_lease_trial(LeaseFaults faults) {
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    SimOptions options = quiet_options(seed);
    options.duration_ms = 100;
    options.lease_trial = static_cast<std::uint64_t>(faults);
    if (seed % 3 != 0) options.lease_checkpoint_ms = 300'000;
    const SimResult result = run_seed(options);
    INFO("seed " << seed << ": " << result.message);
    CHECK(result.kind == ExitClass::ok);
    CHECK(result.elections >= 2);
  }
}

core::Entry entry(std::uint64_t term, std::uint64_t index, std::string payload = {}) {
  return {core::Term(term), core::Index(index), core::EntryType::noop, {}, core::SharedBytes(std::move(payload))};
}

core::Entry configuration_entry(std::uint64_t term, std::uint64_t index, const std::vector<std::uint64_t>& voters) {
  core::Configuration configuration;
  for (const std::uint64_t id : voters) configuration.voters.push_back({core::NodeId(id), "m"});
  return {core::Term(term),
          core::Index(index),
          core::EntryType::configuration,
          {},
          core::SharedBytes(core::encode(configuration))};
}

log::RecoveredLog recovered(core::HardState hard_state, std::vector<core::Entry> entries) {
  log::RecoveredLog log;
  log.is_fresh = false;
  log.hard_state = hard_state;
  log.last_index = core::Index(entries.size());
  for (core::Entry& e : entries) {
    log.terms.append(e.index, e.term);
    log.entries.push_back(std::move(e));
  }
  return log;
}

}  // namespace

TEST_CASE("the same seed twice gives the same history of events") {
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    SimOptions options = draw_options(seed);
    options.duration_ms = 1000;
    const SimResult first = run_seed(options);
    const SimResult second = run_seed(options);
    INFO("seed " << seed << ": " << first.message);
    CHECK(first.kind == ExitClass::ok);
    CHECK(first.hash == second.hash);
    CHECK(describe(first) == describe(second));
  }
}

TEST_CASE("S67, S69, S71: guards hold while members crash and users, permissions and peer TLS change") {
  std::uint64_t denied = 0;
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    SimOptions options = quiet_options(seed);
    options.duration_ms = 3000;
    options.access_interval_ms = 20;
    options.crash_interval_ms = 400;
    options.crash_all_interval_ms = 1500;
    const SimResult result = run_seed(options);
    INFO("seed " << seed << ": " << result.message);
    CHECK(result.kind == ExitClass::ok);
    denied += result.clients.denied;
  }
  CHECK(denied > 100);
}

TEST_CASE("leaders with slow links hand over, and no other fault is needed for that; without a fault none does") {
  for (const bool has_slow_links : {false, true}) {
    std::uint64_t changes = 0;
    for (std::uint64_t seed = 1; seed <= 12; ++seed) {
      SimOptions options = quiet_options(seed);
      options.duration_ms = 6000;
      options.pulses = 1;
      options.slow_links_interval_ms = has_slow_links ? 2000 : 0;
      const SimResult result = run_seed(options);
      INFO("seed " << seed << ": " << result.message);
      CHECK(result.kind == ExitClass::ok);
      options.pulses = 0;
      changes += result.elections > run_seed(options).elections ? 1 : 0;
    }
    CHECK((has_slow_links ? changes >= 6 : changes == 0));
  }
}

TEST_CASE("S161: the others go on without a leader whose links drop large messages; without pulses they cannot") {
  int stuck_without_pulses = 0;
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    SimOptions options = quiet_options(seed);
    options.members = seed % 3 == 0 ? 5 : 3;
    options.narrow_trial = options.pulses = 1;
    const SimResult result = run_seed(options);
    INFO("seed " << seed << ": " << result.message);
    CHECK(result.kind == ExitClass::ok);
    options.pulses = 0;
    stuck_without_pulses += run_seed(options).kind == ExitClass::liveness ? 1 : 0;
  }
  CHECK(stuck_without_pulses >= 9);
}

TEST_CASE("S104: members agree on every refusal by a quota, with each other and with a model, while they crash") {
  std::uint64_t refused = 0;
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    SimOptions options = quiet_options(seed);
    options.duration_ms = 3000;
    options.quota_interval_ms = 50;
    options.crash_interval_ms = 400;
    options.crash_all_interval_ms = 1500;
    const SimResult result = run_seed(options);
    INFO("seed " << seed << ": " << result.message);
    CHECK(result.kind == ExitClass::ok);
    refused += result.clients.over_quota;
  }
  CHECK(refused > 100);
}

TEST_CASE("S56: in a cluster a lease survives an outage for as long as in etcd") {
  check_lease_trial(LeaseFaults::partition);
  check_lease_trial(LeaseFaults::crashes);
}

TEST_CASE("S56: in a cluster an abandoned lease ends under repeated elections") {
  check_lease_trial(LeaseFaults::repeated_transfers);
  check_lease_trial(LeaseFaults::repeated_outages);
}

TEST_CASE("a trace does not change what happens") {
  const SimOptions options = quiet_options(3);
  std::uint64_t lines = 0;
  const SimResult traced = run_seed(options, [&](std::string_view) { ++lines; });
  CHECK(traced.hash == run_seed(options).hash);
  CHECK(lines > 100);
}

TEST_CASE("another seed gives another history of events") {
  CHECK(run_seed(quiet_options(1)).hash != run_seed(quiet_options(2)).hash);
}

TEST_CASE("without faults one election serves all clients") {
  const SimResult result = run_seed(quiet_options(5));
  CHECK(result.kind == ExitClass::ok);
  CHECK(result.message.empty());
  CHECK(result.clients.answered > 200);
  CHECK(result.clients.unknown == 0);
  CHECK(result.elections == 2);  // the first, and the one after the power cut at the end
}

TEST_CASE("clusters of one and of five members run") {
  for (const std::uint64_t members : {1, 5}) {
    SimOptions options = quiet_options(7);
    options.members = members;
    options.crash_interval_ms = 200;
    const SimResult result = run_seed(options);
    INFO(result.message);
    CHECK(result.kind == ExitClass::ok);
    CHECK(result.committed > 15);
  }
}

TEST_CASE("with leases no client reads stale data when clocks jump while the leader is cut off") {
  // Intent: runs that do when a jump renews no follower's promise (the first), or is not noticed at all (the others).
  struct Scenario {
    std::uint64_t seed, interval_ms, jump_ms_max;
  };
  for (const auto [seed, interval_ms, jump_ms_max] :
       {Scenario{80, 60, 1}, Scenario{129, 150, 1000}, Scenario{131, 150, 1000}}) {
    SimOptions options = options_as_found(seed);
    options.lease_reads = 1;
    options.election_timeout_ms = 400;
    options.heartbeat_ms = 40;
    options.clock_jump_interval_ms = interval_ms;
    options.clock_jump_ms_max = jump_ms_max;
    options.partition_interval_ms = 300;
    options.partition_ms_max = 800;
    options.crash_interval_ms = options.crash_leader_interval_ms = options.crash_all_interval_ms = 0;
    options.pause_interval_ms = options.transfer_interval_ms = options.slow_disk_interval_ms = 0;
    options.change_interval_ms = 0;
    options.clients = 8;
    options.think_ms_max = 4;
    const SimResult result = run_seed(options);
    INFO("seed " << seed << ": " << result.message);
    CHECK(result.kind == ExitClass::ok);
  }
}

TEST_CASE("damaged members mend themselves, and the cluster stops only where something is whole nowhere") {
  std::uint64_t repairs = 0;
  std::uint64_t stopped = 0;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    SimOptions options = quiet_options(seed);
    options.damage_interval_ms = 300;
    const SimResult result = run_seed(options);
    INFO("seed " << seed << ": " << result.message);
    CHECK(result.kind == ExitClass::ok);
    repairs += result.repairs;
    stopped += result.is_stopped ? 1 : 0;
  }
  CHECK(repairs >= 40);
  CHECK(stopped >= 1);
  CHECK(stopped <= 15);
}

TEST_CASE("a member whose disk returns to before its first entry asks the others before it votes") {
  for (const std::uint64_t seed : {2012637U, 2015163U}) {
    const SimResult result = run_seed(options_as_found(seed));
    INFO("seed " << seed << ": " << result.message);
    CHECK(result.kind == ExitClass::ok);
  }
}

TEST_CASE("disks go back one after the other while another disk holds every committed entry") {
  const SimResult result = run_seed(options_as_found(2011745));
  INFO(result.message);
  CHECK(result.kind == ExitClass::ok);
}

TEST_CASE("a member does not count on a vote that an old copy of its disk holds and that a crash had taken back") {
  const SimResult result = run_seed(options_as_found(3000346));
  INFO(result.message);
  CHECK(result.kind == ExitClass::ok);
}

TEST_CASE("a member with entries that no configuration names begins anew, and its cluster takes it in") {
  // Intent: the entry that added it was lost with its leader, before it reached the member (the first) and after that.
  for (const std::uint64_t seed : {2007523U, 2012119U}) {
    const SimResult result = run_seed(options_as_found(seed));
    INFO("seed " << seed << ": " << result.message);
    CHECK(result.kind == ExitClass::ok);
  }
}

TEST_CASE("a member may hear of its removal before the leader that committed it takes its next step") {
  const SimResult result = run_seed(options_as_found(5002431));
  INFO(result.message);
  CHECK(result.kind == ExitClass::ok);
}

TEST_CASE("a member that was removed before it held an entry is added again only at its own request") {
  // Intent: runs in which a new leader still knew its old request, and in which it applied its old removal after that.
  for (const std::uint64_t seed : {4101306U, 4100091U, 4100562U, 4102181U}) {
    SimOptions options = options_as_found(seed);
    options.autopilot = 3;
    const SimResult result = run_seed(options);
    INFO("seed " << seed << ": " << result.message);
    CHECK(result.kind == ExitClass::ok);
  }
}

TEST_CASE("every place restarts, one after the other, and the autopilot keeps the cluster whole") {
  SimOptions options;
  options.autopilot = 3;
  options.rollout_interval_ms = 50;
  options.duration_ms = 6000;
  SECTION("with their disks, among them two that join") { options.spares = 2; }
  SECTION("without them") { options.rollout_wipe_percent = 100; }
  SECTION("with their disks, each at a new address") { options.anonymous = 1; }
  std::uint64_t lost = 0;
  for (options.seed = 1; options.seed <= 12; ++options.seed) {
    const SimResult result = run_seed(options);
    INFO("seed " << options.seed << ": " << result.message);
    CHECK(result.kind == ExitClass::ok);
    CHECK(result.configurations > 1);
    lost += result.lost;
  }
  CHECK((lost >= 12) == (options.rollout_wipe_percent != 0));
}

TEST_CASE("a cluster that cannot reach its members fails the liveness phase") {
  SimOptions options = quiet_options(1);
  options.delay_us_min = options.delay_us_max = 3'000'000;  // longer than any time-out
  const SimResult result = run_seed(options);
  CHECK(result.kind == ExitClass::liveness);
  CHECK_THAT(result.message, contains_text("every client has written"));
  CHECK_THAT(result.message, contains_text("member 3: 3 "));
}

TEST_CASE("every knob is printed and can be set by its printed name") {
  SimOptions options = draw_options(9);
  CHECK_THAT(describe(options), Catch::Matchers::StartsWith("seed=9 members="));
  REQUIRE(set_option(options, "loss_per_mille=77"));
  CHECK(options.loss_per_mille == 77);
  CHECK_THAT(describe(options), contains_text(" loss_per_mille=77 "));
  CHECK(set_option(options, "los_per_mille=77").error() == base::Errc::not_found);
  CHECK(set_option(options, "loss_per_mille").error() == base::Errc::malformed);
  CHECK(set_option(options, "loss_per_mille=").error() == base::Errc::malformed);
  CHECK(set_option(options, "loss_per_mille=7x").error() == base::Errc::malformed);
}

TEST_CASE("the drawn knobs differ from seed to seed and a fault is absent from many") {
  std::uint64_t with_crashes = 0;
  std::uint64_t three_members = 0;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    const SimOptions options = draw_options(seed);
    with_crashes += options.crash_interval_ms != 0 ? 1 : 0;
    three_members += options.members == 3 ? 1 : 0;
    CHECK(options.heartbeat_ms < options.election_timeout_ms);
    CHECK(draw_options(seed, 5).members == 5);
  }
  CHECK(with_crashes > 60);
  CHECK(with_crashes < 140);
  CHECK(three_members > 110);
}

TEST_CASE("the checker refuses a restart that lost a durable entry") {
  EventHash hash;
  ClusterChecker checker(3, hash);
  checker.on_persist(0, {1, core::HardState{core::Term(1), {}}, std::nullopt, {entry(1, 1), entry(1, 2)}});
  checker.on_durable(0, 1);
  CHECK_THROWS_AS(checker.on_start(0, recovered({core::Term(1), {}}, {entry(1, 1)}), core::Index(0)), Failure);
  CHECK_NOTHROW(checker.on_start(0, recovered({core::Term(1), {}}, {entry(1, 1), entry(1, 2)}), core::Index(0)));
}

TEST_CASE("the checker accepts a restart anywhere between the durable and the last step") {
  EventHash hash;
  ClusterChecker checker(3, hash);
  checker.on_persist(0, {1, core::HardState{core::Term(1), {}}, std::nullopt, {entry(1, 1)}});
  checker.on_durable(0, 1);
  checker.on_persist(0, {2, core::HardState{core::Term(2), {}}, std::nullopt, {entry(2, 2), entry(2, 3)}});
  SECTION("nothing of the unsynced write") {
    CHECK_NOTHROW(checker.on_start(0, recovered({core::Term(1), {}}, {entry(1, 1)}), core::Index(0)));
  }
  SECTION("half of it") {
    CHECK_NOTHROW(checker.on_start(0, recovered({core::Term(2), {}}, {entry(1, 1), entry(2, 2)}), core::Index(0)));
  }
  SECTION("an entry without the term before it") {
    CHECK_THROWS_AS(checker.on_start(0, recovered({core::Term(1), {}}, {entry(1, 1), entry(2, 2)}), core::Index(0)),
                    Failure);
  }
  SECTION("another entry") {
    CHECK_THROWS_AS(
        checker.on_start(0, recovered({core::Term(2), {}}, {entry(1, 1), entry(2, 2, "x")}), core::Index(0)), Failure);
  }
}

TEST_CASE("the checker refuses a restart that forgot its vote") {
  EventHash hash;
  ClusterChecker checker(3, hash);
  checker.on_persist(0, {1, core::HardState{core::Term(4), core::NodeId(2)}, std::nullopt, {}});
  checker.on_durable(0, 1);
  CHECK_THROWS_AS(checker.on_start(0, recovered({core::Term(4), {}}, {}), core::Index(0)), Failure);
}

TEST_CASE("the checker refuses a store that is ahead of its log") {
  EventHash hash;
  ClusterChecker checker(3, hash);
  CHECK_THROWS_AS(checker.on_start(0, recovered({}, {}), core::Index(1)), Failure);
}

TEST_CASE("the checker refuses a hole in the log") {
  EventHash hash;
  ClusterChecker checker(3, hash);
  CHECK_THROWS_AS(checker.on_persist(0, {1, std::nullopt, std::nullopt, {entry(1, 2)}}), Failure);
}

TEST_CASE("the checker refuses a configuration whose quorums leave out those of the one before") {
  EventHash hash;
  ClusterChecker checker(5, hash);
  checker.on_persist(0, {1, std::nullopt, std::nullopt, {configuration_entry(1, 1, {1, 2, 3})}});
  CHECK_NOTHROW(
      checker.on_persist(0, {2, std::nullopt, std::nullopt, {entry(1, 2), configuration_entry(1, 3, {1, 2, 3, 4})}}));
  // What it replaces does not count: entry 3 gives way, and the new one follows entry 1.
  CHECK_NOTHROW(checker.on_persist(0, {3, std::nullopt, std::nullopt, {configuration_entry(2, 3, {1, 2})}}));
  CHECK_THROWS_AS(checker.on_persist(0, {4, std::nullopt, std::nullopt, {configuration_entry(2, 4, {1, 4, 5})}}),
                  Failure);
}

TEST_CASE("the checker refuses a second vote in a term, also after a restart") {
  EventHash hash;
  ClusterChecker checker(3, hash);
  checker.on_persist(0, {1, core::HardState{core::Term(4), core::NodeId(2)}, std::nullopt, {}});
  checker.on_durable(0, 1);
  checker.on_start(0, recovered({core::Term(4), core::NodeId(2)}, {}), core::Index(0));
  checker.on_persist(0, {1, core::HardState{core::Term(4), core::NodeId(3)}, std::nullopt, {}});
  CHECK_THROWS_AS(checker.on_durable(0, 1), Failure);
}

TEST_CASE("the checker refuses the vote of an old copy only if the member gives it again") {
  EventHash hash;
  ClusterChecker checker(3, hash);
  checker.on_persist(0, {1, core::HardState{core::Term(4), core::NodeId(2)}, std::nullopt, {}});
  const ClusterChecker::DiskState copy = checker.disk_state(0);  // with the write under way
  checker.on_start(0, recovered({}, {}), core::Index(0));        // a crash has taken it
  checker.on_persist(0, {1, core::HardState{core::Term(4), core::NodeId(3)}, std::nullopt, {}});
  checker.on_durable(0, 1);
  checker.on_disk_returned(0, copy);
  const log::RecoveredLog old_disk = recovered({core::Term(4), core::NodeId(2)}, {});
  CHECK_NOTHROW(checker.on_start(0, old_disk, core::Index(0)));
  CHECK_NOTHROW(checker.on_start(0, old_disk, core::Index(0)));  // after another restart
  const core::Message vote{core::NodeId(1), core::NodeId(2), core::Term(4), core::VoteResponse{false, true}};
  CHECK_THROWS_AS(checker.on_send(0, vote), Failure);
}

TEST_CASE("the checker refuses an entry whose bytes on the disk are not those that were written") {
  EventHash hash;
  ClusterChecker checker(3, hash);
  checker.on_persist(0, {1, std::nullopt, std::nullopt, {entry(1, 1, "a"), entry(1, 2, "b")}});
  checker.on_durable(0, 1);
  const auto read = [&](const core::Entry& found, std::uint64_t applied) {
    checker.on_entries_read(0, std::vector{found}, core::Index(applied));
  };
  CHECK_NOTHROW(read(entry(1, 2, "b"), 1));
  CHECK_THROWS_AS(read(entry(1, 2, "c"), 1), Failure);
  CHECK_THROWS_AS(read(entry(1, 3, "b"), 1), Failure);
  CHECK_THROWS_AS(read(entry(1, 2, "b"), 2), Failure);  // applied, and yet never committed
}
