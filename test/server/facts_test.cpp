// What a member says of itself, from facts alone: no process, no socket.
#include "server/status/facts.hpp"

#include <algorithm>

#include "catch.hpp"
#include "server/peering/peering.hpp"

namespace whitewater::server {
namespace {

core::Member member(std::uint64_t id) { return {base::NodeId(id), "ww-" + std::to_string(id) + ":8090"}; }

// Member 1 of three, a follower in step.
Facts healthy() {
  Facts facts;
  facts.name = "ww-1";
  facts.node = base::NodeId(1);
  facts.address = "ww-1:8090";
  facts.phase = status::StartupPhase::serving;
  facts.disk_stall_limit = base::seconds(5);
  facts.unix_ms = 1'000'000;
  Facts::Replica replica;
  replica.configuration.voters = {member(1), member(2), member(3)};
  replica.committed_configuration = replica.configuration;
  replica.leader = base::NodeId(2);
  replica.term = base::Term(4);
  replica.committed = replica.known_committed = replica.applied = base::Index(9);
  replica.holds_entries = true;
  replica.connected = {base::NodeId(2), base::NodeId(3)};
  replica.revision = 5;
  facts.replica = replica;
  return facts;
}

TEST_CASE("a follower that is in step is ready, and its row says what it is") {
  const Facts facts = healthy();
  CHECK(unreadiness_of(facts).empty());
  const status::MemberRow row = row_of(facts);
  CHECK(row.healthy);
  CHECK(row.role == status::MemberRole::follower);
  CHECK(row.leader == 2);
  CHECK(row.term == 4);
  CHECK(row.commit_index == 9);
  CHECK(row.votes);
}

TEST_CASE("before there is a cluster a member is not ready, and says what it waits for and what hinders discovery") {
  Facts facts = healthy();
  facts.replica.reset();
  facts.phase = status::StartupPhase::waiting_for_peers;
  facts.bootstrap.reason = "waiting for 3 peers";
  facts.discovery_error = "DNS refuses";
  CHECK(health_of(facts).phase_text == "waiting for 3 peers; DNS refuses");
  facts.bootstrap.reason = "no peer is found: DNS refuses";
  CHECK(health_of(facts).phase_text == "no peer is found: DNS refuses");
  facts.foreign_data = "this data belongs to namespace prod";
  CHECK(health_of(facts).phase_text == "this data belongs to namespace prod");
  CHECK(row_of(facts).role == status::MemberRole::joining);
  CHECK_FALSE(row_of(facts).healthy);
}

TEST_CASE("each thing that keeps clients away makes a member not ready") {
  const std::vector<std::pair<std::string, void (*)(Facts&)>> troubles = {
      {"draining", [](Facts& facts) { facts.is_draining = true; }},
      {"no leader", [](Facts& facts) { facts.replica->leader = {}; }},
      {"behind", [](Facts& facts) { facts.serving.has_caught_up = false; }},
      {"a silent disk", [](Facts& facts) { facts.log.oldest_write_age = base::seconds(6); }},
      {"a damaged store", [](Facts& facts) { facts.serving.is_store_damaged = true; }},
      {"the first comparison", [](Facts& facts) { facts.awaits_initial_check = true; }},
      {"another cluster that stays", [](Facts& facts) {
         facts.serving.is_outranked = true;
         facts.bootstrap.reason = "cluster 7 stays";
       }}};
  for (const auto& [name, apply] : troubles) {
    INFO(name);
    Facts facts = healthy();
    apply(facts);
    CHECK_FALSE(unreadiness_of(facts).empty());
  }
}

TEST_CASE("a store that cannot be written ends the process, and the probes know why") {
  Facts facts = healthy();
  facts.replica->failure.emplace().text = "the disk is gone";
  const auto checks = status::run_checks(status::ProbeKind::livez, health_of(facts));
  CHECK(std::any_of(checks.begin(), checks.end(), [](const auto& check) { return check.error == "the disk is gone"; }));
}

void check_waits_for_repair(const Facts& facts, const std::string& reason) {
  for (const auto kind : {status::ProbeKind::livez, status::ProbeKind::startupz}) {
    for (const auto& check : status::run_checks(kind, health_of(facts))) CHECK(check.error.empty());
  }
  CHECK(unreadiness_of(facts).starts_with("data_corruption: alarm activated: CORRUPT: " + reason));
  CHECK(status::run_checks(status::ProbeKind::health, health_of(facts)).at(0).error == "ALARM CORRUPT");
}

TEST_CASE("damage makes a member not ready, and never fails the probes that would restart it") {
  Facts facts = healthy();
  kv::BackendFailure& failure = facts.replica->failure.emplace();
  failure.is_damage = facts.serving.is_store_damaged = true;
  failure.text = "checksum";
  check_waits_for_repair(facts, "the store is damaged");
  using enum repair::Condition;
  for (const auto condition : {mending, stuck, disputed, worn, left_alone}) {
    facts = healthy();
    facts.damage.condition = condition;
    facts.damage.damage = "segment 3";
    check_waits_for_repair(facts, "segment 3");
    CHECK(row_of(facts).role == status::MemberRole::follower);
    facts.replica.reset();
    facts.is_log_open = false;
    facts.phase = status::StartupPhase::waiting_for_peers;
    check_waits_for_repair(facts, "segment 3");
    CHECK(row_of(facts).role == status::MemberRole::damaged);
    CHECK(row_of(facts).log_strategy.empty());
    CHECK(metrics_of(facts, {}).damage == facts.damage);
  }
  facts = healthy();
  facts.damage.damage = "what was mended last";
  CHECK(unreadiness_of(facts).empty());
}

TEST_CASE("a full volume or log is reported with the next step, and reads go on") {
  Facts facts = healthy();
  facts.log.is_full = true;
  CHECK(health_of(facts).space_step.find("--log-budget-bytes") != std::string::npos);
  facts.replica->is_quota_used_up = true;
  CHECK(health_of(facts).space_step.find("--quota-backend-bytes") != std::string::npos);
  facts.replica->is_volume_full = true;
  CHECK(health_of(facts).space_step.find("enlarge the volume") != std::string::npos);
}

TEST_CASE("the quota is the option's, or else the volume's size") {
  Facts facts = healthy();
  Usage usage;
  usage.volume_bytes = 5000;
  CHECK(metrics_of(facts, usage).quota_bytes == 5000);
  facts.quota_bytes = 700;
  CHECK(metrics_of(facts, usage).quota_bytes == 700);
  CHECK(metrics_of(facts, usage).volume_bytes == 5000);
}

TEST_CASE("the history counts from the last compaction, and an empty store has none") {
  Facts facts = healthy();
  facts.replica->revision = 500;
  facts.replica->compact_revision = -1;
  status::History history = history_of(*facts.replica, {.keys = 3, .in_use_bytes = 70});
  CHECK(history.revisions == 499);
  CHECK(history.keys == 3);
  CHECK(history.bytes == 70);
  CHECK_FALSE(history.was_ever_compacted);
  facts.replica->compact_revision = 400;
  history = history_of(*facts.replica, {});
  CHECK(history.revisions == 100);
  CHECK(history.was_ever_compacted);
}

TEST_CASE("the cluster's view tells others only what is committed") {
  Facts facts = healthy();
  facts.replica->configuration.voters.push_back(member(4));
  founding::ClusterView view = cluster_view_of(facts);
  CHECK(view.members.size() == 3);
  CHECK(view.is_in_configuration);
  CHECK(view.has_data);
  CHECK_FALSE(view.has_silent_members);
  CHECK_FALSE(view.is_without_leader);
  facts.replica->connected.erase(base::NodeId(3));
  facts.replica->committed = {};
  view = cluster_view_of(facts);
  CHECK(view.has_silent_members);
  CHECK(view.commit == base::Index(1));  // a member that holds entries does not wait to be added
}

TEST_CASE("metrics are the facts of one moment") {
  Facts facts = healthy();
  facts.log.segments = 7;
  facts.log.segments_free = 2;
  facts.messages_dropped = 3;
  facts.replica->role = core::Role::leader;
  facts.replica->counters.leader_changes = 6;
  Usage usage;
  usage.open_fds = 40;
  usage.store.keys = 12;
  const status::ServerSnapshot metrics = metrics_of(facts, usage);
  CHECK(metrics.log_segments_used == 5);
  CHECK(metrics.heartbeat_send_failures == 3);
  CHECK(metrics.is_leader);
  CHECK(metrics.leader_changes == 6);
  CHECK(metrics.open_fds == 40);
  CHECK(metrics.keys == 12);
  facts.replica.reset();
  CHECK_FALSE(metrics_of(facts, usage).has_leader);
}

TEST_CASE("metrics count what was refused at the port, before there is a cluster too") {
  Facts facts;
  facts.http.bad_requests = 1;
  facts.http.timeouts = 2;
  facts.listener.sniff_timeouts = 3;
  facts.listener.accept_errors = 4;
  facts.acceptor.bad_frames = 5;
  facts.acceptor.misrouted_messages = 6;
  facts.acceptor.evicted_strangers = 7;
  const status::ServerSnapshot metrics = metrics_of(facts, {});
  CHECK(metrics.http_bad_requests == 1);
  CHECK(metrics.connections_timed_out == 2);
  CHECK(metrics.connections_silent == 3);
  CHECK(metrics.accept_errors == 4);
  CHECK(metrics.peer_bad_frames == 5);
  CHECK(metrics.peer_misrouted_messages == 6);
  CHECK(metrics.peer_evicted_strangers == 7);
}

}  // namespace
}  // namespace whitewater::server
