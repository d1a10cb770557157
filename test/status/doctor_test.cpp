// Facts of a member, and what the doctor makes of them.
#include "status/doctor.hpp"

#include <algorithm>

#include "catch.hpp"
#include "status/router.hpp"

using namespace whitewater;
using status::DoctorInput;
using status::Finding;
using status::Severity;

namespace {

DoctorInput ready_member() {
  DoctorInput in;
  in.name = "whitewater-0";
  in.address = "whitewater-0.x:8090";
  in.health.phase = status::StartupPhase::serving;
  in.health.member = status::Standing::voter;
  in.health.is_leader_known = true;
  in.bootstrap.expect = 3;
  in.bootstrap.members = 3;
  in.discovery = {"dns", "SERVICE_NAME is set", "the SRV record _raft._tcp.x", 3, false, true, true, 0, "", "", {}};
  in.disk.path = "/data";
  in.disk.filesystem = "ext4";
  in.disk.log_strategy = "uring";
  in.disk.log_reason = "probe: uring 80 us, thread 90 us";
  in.disk.write_us = 80;
  in.reactor = {"io_uring", "the start-up probe succeeded", false, ""};
  in.role = status::MemberRole::follower;
  in.peers = {{"whitewater-1", "whitewater-1.x:8090", status::MemberRole::leader, true, "", 12},
              {"whitewater-2", "whitewater-2.x:8090", status::MemberRole::follower, true, "", {}}};
  return in;
}

DoctorInput waiting_member() {
  DoctorInput in = ready_member();
  in.health.phase = status::StartupPhase::waiting_for_peers;
  in.health.phase_text = "1 of 3 founders answer";
  in.health.member = status::Standing::none;
  in.health.is_leader_known = false;
  in.bootstrap.members = 0;
  in.peers.clear();
  return in;
}

std::vector<Finding> of_subject(const DoctorInput& in, std::string_view about, Severity severity) {
  std::vector<Finding> found;
  for (const Finding& finding : status::diagnose(in)) {
    if (finding.about == about && finding.severity == severity) found.push_back(finding);
  }
  return found;
}

// The one finding of this kind; its text and step are looked at.
Finding only(const DoctorInput& in, std::string_view about, Severity severity) {
  const auto found = of_subject(in, about, severity);
  REQUIRE(found.size() == 1);
  return found.front();
}

bool contains(const std::string& text, std::string_view part) { return text.find(part) != std::string::npos; }

std::size_t count_of(const DoctorInput& in, Severity severity) {
  const auto findings = status::diagnose(in);
  return static_cast<std::size_t>(
      std::count_if(findings.begin(), findings.end(), [=](const Finding& one) { return one.severity == severity; }));
}

}  // namespace

TEST_CASE("a member that is well has nothing but good findings") {
  const DoctorInput in = ready_member();
  CHECK(count_of(in, Severity::problem) == 0);
  CHECK(count_of(in, Severity::warning) == 0);
  CHECK(contains(only(in, "members", Severity::ok).text, "is a voter in a cluster of 3"));
  CHECK(contains(only(in, "discovery", Severity::ok).text, "names 3 members"));
  CHECK(contains(only(in, "disk", Severity::ok).text, "ext4; log written by uring (probe"));
  CHECK(contains(only(in, "reactor", Severity::ok).text, "probe succeeded"));
}

TEST_CASE("a certificate is told of before and after it expires, and when its successor is not usable") {
  constexpr std::int64_t day_s = 86'400;
  DoctorInput in = ready_member();
  CHECK(of_subject(in, "certificate", Severity::ok).empty());
  in.unix_s = 1'000 * day_s;
  in.certificate.expires_unix_s = 1'030 * day_s;
  CHECK(contains(only(in, "certificate", Severity::ok).text, "lasts 30 days"));
  in.certificate.expires_unix_s = 1'020 * day_s;
  CHECK(contains(only(in, "certificate", Severity::warning).text, "expires in 20 days"));
  in.certificate.expires_unix_s = 998 * day_s;
  CHECK(contains(only(in, "certificate", Severity::problem).text, "has expired, 2 days ago"));
  in.certificate.problem = "key values mismatch";
  CHECK(contains(only(in, "certificate", Severity::warning).text, "key values mismatch"));
}

TEST_CASE("a member that is not ready always has a problem with a next step") {
  // Every check of readiness and liveness, one at a time.
  const auto broken = GENERATE(range(0, 15));
  DoctorInput in = ready_member();
  status::HealthInput& health = in.health;
  switch (broken) {
    case 0:
      health.phase = status::StartupPhase::replaying_log;
      break;
    case 1:
      health.phase = status::StartupPhase::waiting_for_peers;
      break;
    case 2:
      health.member = status::Standing::none;
      break;
    case 3:
      health.member = status::Standing::learner;
      break;
    case 4:
      health.is_leader_known = false;
      break;
    case 5:
      health.serving.has_caught_up = false;
      break;
    case 6:
      health.applied_lag_ms = status::applied_lag_ms_max + 1;
      break;
    case 7:
      health.disk_stalled_ms = health.disk_stall_limit_ms + 1;
      break;
    case 8:
      health.space_error = "full";
      health.space_step = "delete";
      break;
    case 9:
      health.is_draining = true;
      break;
    case 10:
      health.damage = "a table";
      health.serving.is_store_damaged = true;
      health.serving.has_caught_up = false;
      break;
    case 11:
      health.store_error = "unreadable";
      break;
    case 12:
      health.fatal = "a write failed";
      break;
    case 14:
      health.awaits_initial_check = true;
      break;
    case 13:
      health.event_loop_gap_ms = status::event_loop_gap_ms_max + 1;
      break;
  }
  CAPTURE(broken);
  const auto findings = status::diagnose(in);
  CHECK(findings.front().severity == Severity::problem);
  CHECK(count_of(in, Severity::problem) == 1);
  CHECK_FALSE(findings.front().next_step.empty());
  CHECK(std::is_sorted(findings.begin(), findings.end(),
                       [](const Finding& a, const Finding& b) { return a.severity > b.severity; }));
}

TEST_CASE("checks that fail for one cause bring one finding") {
  DoctorInput in = waiting_member();
  CHECK(count_of(in, Severity::problem) == 1);
  const Finding waiting = only(in, "bootstrap", Severity::problem);
  CHECK(waiting.text == "waiting for peers: 1 of 3 founders answer");
  CHECK(contains(waiting.next_step, "--bootstrap-expect"));
  in = ready_member();
  in.health.member = status::Standing::none;
  in.health.is_leader_known = false;
  in.health.phase_text = "waits to be added";
  CHECK(count_of(in, Severity::problem) == 1);
  CHECK(only(in, "members", Severity::problem).text == "not a member of the cluster: waits to be added");
}

TEST_CASE("each reason why bootstrap needs a decision has its own next step") {
  DoctorInput in = waiting_member();
  const std::string looking = only(in, "bootstrap", Severity::problem).next_step;
  in.bootstrap.is_refused = true;
  const std::string refused = only(in, "bootstrap", Severity::problem).next_step;
  CHECK(contains(refused, "--bootstrap-token"));
  in.bootstrap.is_removed = true;
  const std::string removed = only(in, "bootstrap", Severity::problem).next_step;
  CHECK(contains(removed, "--rejoin-removed"));
  CHECK(looking != refused);
  in.bootstrap.next_step = "the way out";
  CHECK(only(in, "bootstrap", Severity::problem).next_step == "the way out");

  in = ready_member();
  in.bootstrap.is_inferred = true;
  CHECK(contains(only(in, "bootstrap", Severity::warning).next_step, "--bootstrap-expect 3"));
  in.bootstrap.other_cluster = "00000000000000ab";
  CHECK(contains(only(in, "bootstrap", Severity::problem).text, "00000000000000ab"));
}

TEST_CASE("a cluster that has grown beyond its number of founders is told to state the larger one") {
  DoctorInput in = ready_member();
  in.bootstrap.expect = 1;
  CHECK(contains(only(in, "bootstrap", Severity::warning).next_step, "--bootstrap-expect 3"));
  in.bootstrap.expect = 5;
  CHECK(of_subject(in, "bootstrap", Severity::warning).empty());
}

TEST_CASE("of two clusters under one service the one that has to go is not ready, and says why once") {
  DoctorInput in = ready_member();
  in.bootstrap.other_cluster = "00000000000000ab";
  in.bootstrap.rivalry = "this one stays";
  CHECK(only(in, "bootstrap", Severity::problem).text == "this one stays");
  in.health.serving.is_outranked = true;
  in.health.outranked = in.bootstrap.rivalry = "this one goes";
  CHECK(only(in, "bootstrap", Severity::problem).text == "this one goes");
  CHECK(status::run_checks(status::ProbeKind::readyz, in.health)[3].error == "this one goes");
}

TEST_CASE("S61: a disk that went back is a warning for the rest of the run") {
  DoctorInput in = ready_member();
  in.disk.returned = "it lacks entries up to 9";
  CHECK(only(in, "disk", Severity::warning).text == "at its start, it lacks entries up to 9");
}

TEST_CASE("S61: a member that lacks entries names them as the cause of no leader, although all members answer") {
  DoctorInput in = ready_member();
  in.disk.returned = "it lacks entries up to 9";
  in.health.is_leader_known = false;
  in.health.serving.has_caught_up = GENERATE(false, true);
  const Finding finding = only(in, "members", Severity::problem);
  CHECK(contains(finding.text, "up to 9") == !in.health.serving.has_caught_up);
  CHECK(contains(finding.next_step, "start every other member") == !in.health.serving.has_caught_up);
}

TEST_CASE("data that belongs to another namespace is for a person to judge") {
  DoctorInput in = waiting_member();
  in.health.phase_text = "this is the data of db-0 in namespace prod";
  in.bootstrap.is_foreign = true;
  const Finding finding = only(in, "bootstrap", Severity::problem);
  CHECK(contains(finding.text, "namespace prod"));
  CHECK(contains(finding.next_step, "the same option on all members"));
}

TEST_CASE("missing records are a problem before there is a cluster and a warning afterwards") {
  DoctorInput in = waiting_member();
  in.discovery.found = 1;
  CHECK(contains(only(in, "discovery", Severity::problem).text, "1 of 3 members are named"));
  in = ready_member();
  in.bootstrap.members = 5;
  CHECK(contains(only(in, "discovery", Severity::warning).text, "3 of 5 members are named"));
  CHECK(count_of(in, Severity::problem) == 0);
  in.discovery.names_everybody = false;  // a peers file
  CHECK(of_subject(in, "discovery", Severity::ok).size() == 1);
  in.discovery.is_known = false;  // that of the first pod
  CHECK(contains(only(in, "discovery", Severity::ok).text, "all members answer"));
  in.peers.front().is_reachable = false;
  CHECK(contains(only(in, "discovery", Severity::warning).text, "no answer"));
}

TEST_CASE("discovery without an answer is a problem, with an old answer a warning, and switched off neither") {
  DoctorInput in = waiting_member();
  in.discovery.is_known = false;
  in.discovery.found = 0;
  in.discovery.stale_ms = 12'345;
  in.discovery.last_error = "NXDOMAIN";
  const Finding none = only(in, "discovery", Severity::problem);
  CHECK(contains(none.text, "no answer for 12 s from dns (SERVICE_NAME is set)"));
  CHECK(contains(none.text, ": NXDOMAIN"));
  CHECK(contains(none.next_step, "whitewater discover"));
  in.discovery.next_step = "what mends it";
  CHECK(only(in, "discovery", Severity::problem).next_step == "what mends it");

  in = ready_member();
  in.discovery.last_error = "timed out";
  in.discovery.stale_ms = 60'000;
  CHECK(contains(only(in, "discovery", Severity::warning).text, "60 s old"));
  in.discovery = {};
  in.discovery.reason = "nothing says how to find peers";
  CHECK(contains(only(in, "discovery", Severity::ok).text, "no discovery"));
}

TEST_CASE("a verb that the service account lacks is named") {
  DoctorInput in = waiting_member();
  in.discovery.method = "kubernetes";
  in.discovery.access_problems = {"the service account may not watch pods"};
  CHECK(contains(only(in, "discovery", Severity::warning).text, "may not watch pods"));  // the list came
  in.discovery.is_known = false;
  CHECK(of_subject(in, "discovery", Severity::problem).size() == 2);
}

TEST_CASE("DNS records that may still appear need no action") {
  DoctorInput in = ready_member();
  in.discovery.found = 2;
  in.discovery.is_settling = true;  // a pod has just started
  CHECK(count_of(in, Severity::warning) == 0);
  CHECK(contains(only(in, "discovery", Severity::ok).text, "names 2 of 3 members so far"));
  in.discovery.is_settling = false;
  CHECK(contains(only(in, "discovery", Severity::warning).next_step, "publishNotReadyAddresses"));
  // Nobody who looks for a cluster is left without a problem.
  in = waiting_member();
  in.discovery.found = 1;
  in.discovery.is_settling = true;
  CHECK(of_subject(in, "discovery", Severity::problem).empty());
  CHECK(count_of(in, Severity::problem) == 1);
}

TEST_CASE("a lost majority has a next step, also when its volumes are gone") {
  DoctorInput in = ready_member();
  in.health.is_leader_known = false;
  in.health.serving.has_caught_up = false;  // nobody can tell it what is committed: no second cause
  in.voters = {{"whitewater-0", "n1"}, {"whitewater-1", "n2"}, {"whitewater-2", "n3"}};
  const auto of_leader = [&] { return status::diagnose(in).front(); };
  CHECK(count_of(in, Severity::problem) == 1);
  CHECK(contains(of_leader().next_step, "an election takes seconds"));
  in.peers[0].is_reachable = false;
  CHECK(contains(of_leader().next_step, "an election takes seconds"));
  in.peers[1].is_reachable = false;
  CHECK(contains(of_leader().text, "no leader: 1 of 3 voters answer"));
  CHECK(contains(of_leader().next_step, "start the others again with their volumes"));
  CHECK(contains(of_leader().next_step, "WhitewaterInsufficientMembers"));
  CHECK(contains(of_leader().next_step, "whitewater force-new-cluster"));
  // Learners are no majority.
  in.peers.push_back({"whitewater-3", "whitewater-3.x:8090", status::MemberRole::learner, true, "", {}});
  CHECK(contains(of_leader().text, "1 of 3 voters"));
}

TEST_CASE("findings come in order: what stops the service, what will stop it, what only costs speed") {
  DoctorInput in = ready_member();
  in.reactor = {"epoll", "no memory for the ring", true, "raise the limit"};
  in.disk.is_buffered = true;
  in.disk.write_us = status::slow_write_us_min;
  in.voters = {{"a", "n1"}, {"b", "n1"}, {"c", "n2"}};
  in.peers[0].is_reachable = false;
  in.config.problem = "max_txn_ops: takes 1..10000";
  in.health.is_draining = true;
  std::vector<std::string> subjects;
  for (const Finding& finding : status::diagnose(in)) {
    if (finding.severity != Severity::ok) subjects.emplace_back(finding.about);
  }
  CHECK(subjects == std::vector<std::string>{"process", "options", "members", "placement", "disk", "disk", "reactor"});
}

TEST_CASE("for a member that waits for a cluster, missing DNS records are the first finding") {
  DoctorInput in = waiting_member();
  in.discovery.found = 1;
  CHECK(status::diagnose(in).front().about == "discovery");
  in.bootstrap.next_step = "the way out";
  CHECK(status::diagnose(in).front().about == "bootstrap");
}

TEST_CASE("a disk that is not a volume, one written through the page cache and a slow one are warnings") {
  DoctorInput in = ready_member();
  in.disk.filesystem = "overlay";
  in.disk.is_volatile = true;
  CHECK(contains(only(in, "disk", Severity::warning).text, "no volume: /data is on overlay"));
  in.disk.is_buffered = true;
  in.disk.write_us = status::slow_write_us_min;
  CHECK(of_subject(in, "disk", Severity::warning).size() == 3);
  CHECK(of_subject(in, "disk", Severity::ok).empty());
  in = ready_member();
  in.disk.sync_risk = "/data is on virtiofs, a folder of the host";
  CHECK(contains(only(in, "disk", Severity::warning).text, "is on virtiofs"));
  in = ready_member();
  in.disk.write_us = status::slow_write_us_min - 1;
  CHECK(of_subject(in, "disk", Severity::ok).size() == 1);
}

TEST_CASE("epoll is a warning only where nobody asked for it") {
  DoctorInput in = ready_member();
  in.reactor = {"epoll", "seccomp refuses io_uring_setup", true, "change the profile"};
  CHECK(contains(only(in, "reactor", Severity::warning).text, "seccomp refuses io_uring_setup"));
  CHECK(contains(only(in, "reactor", Severity::warning).next_step,
                 "To use io_uring, change the profile. If epoll is intended, set --reactor epoll"));
  in.reactor = {"epoll", "--reactor epoll", false, ""};
  CHECK(of_subject(in, "reactor", Severity::ok).size() == 1);
}

TEST_CASE("an options file that the next start cannot use is a problem, options that wait for it are a warning") {
  DoctorInput in = ready_member();
  in.config.path = "/etc/whitewater/config.json";
  CHECK(of_subject(in, "options", Severity::warning).empty());
  in.config.problem = "max_txn_ops: takes 1..10000";
  const Finding broken = only(in, "options", Severity::problem);
  CHECK(contains(broken.text, "the next start fails: max_txn_ops"));
  CHECK(contains(broken.next_step, "/etc/whitewater/config.json"));
  in.config = {"/options", "", {"listen", "name"}};
  CHECK(contains(only(in, "options", Severity::warning).text, "not in force yet: listen, name"));
}

TEST_CASE("voters that share a place are a warning") {
  DoctorInput in = ready_member();
  in.voters = {{"a", "n1"}, {"b", "n2"}, {"c", "n3"}};
  CHECK(of_subject(in, "placement", Severity::warning).empty());
  in.voters[1].zone = "a";
  CHECK(contains(only(in, "placement", Severity::warning).text, "2 of 3 voters are in the zone a"));
}

TEST_CASE("members that do not answer, share a name or have a wrong clock are findings") {
  DoctorInput in = ready_member();
  in.peers[0].is_reachable = false;
  in.peers[0].reason = "does not answer: timed out";
  CHECK(contains(only(in, "members", Severity::warning).text, "whitewater-1 (whitewater-1.x:8090): does not answer"));
  // One that is gone and its replacement are no double.
  in.peers[1].name = "whitewater-1";
  CHECK(of_subject(in, "members", Severity::problem).empty());
  in.peers[1].name = "whitewater-0";
  CHECK(contains(only(in, "members", Severity::problem).text, "2 members that run are called whitewater-0"));

  in = ready_member();
  in.peers[0].clock_offset_ms = status::clock_offset_ms_max;
  CHECK(of_subject(in, "clock", Severity::warning).empty());
  in.peers[0].clock_offset_ms = -61'000;
  CHECK(only(in, "clock", Severity::warning).text == "the clock of whitewater-1 is 61 s behind");
  in.peers[0].clock_offset_ms = 2'000;
  CHECK(only(in, "clock", Severity::warning).text == "the clock of whitewater-1 is 2 s ahead");
}

TEST_CASE("findings travel as JSON") {
  const DoctorInput in = waiting_member();
  const std::vector<Finding> findings{{Severity::problem, "disk", "a \"full\" disk", "make room"},
                                      {Severity::ok, "reactor", "io_uring", ""}};
  CHECK(status::encode_doctor(in, findings) ==
        R"({"name":"whitewater-0","address":"whitewater-0.x:8090","ready":false,"findings":[)"
        R"({"severity":"problem","about":"disk","text":"a \"full\" disk","next_step":"make room"},)"
        R"({"severity":"ok","about":"reactor","text":"io_uring","next_step":""}]})"
        "\n");
  CHECK(contains(status::encode_doctor(ready_member(), {}), R"("ready":true,"findings":[])"));
}

TEST_CASE("the doctor's page can be read and refuses other methods") {
  CHECK(status::leads_to<status::DoctorPage>(status::route("GET", "/whitewater/doctor", "0")));
  const auto refused = status::route("POST", "/whitewater/doctor", "0");
  REQUIRE(std::holds_alternative<api::HttpAnswer>(refused));
  CHECK(std::get<api::HttpAnswer>(refused).status == 405);
}

TEST_CASE("a number of members that was asked for has to be met exactly, with one leader and no learner left over") {
  DoctorInput in = ready_member();
  in.members_wanted = 3;
  CHECK(count_of(in, Severity::problem) == 0);
  const auto fine = of_subject(in, "members", Severity::ok);
  CHECK(contains(fine.back().text, "3 members as asked for, whitewater-1 leads"));

  in.members_wanted = 2;
  CHECK(contains(only(in, "members", Severity::problem).text,
                 "3 members instead of 2: whitewater-0, whitewater-1, whitewater-2"));
  in.members_wanted = 5;
  CHECK(contains(only(in, "members", Severity::problem).text, "3 members instead of 5"));

  in = ready_member();
  in.peers[1].role = status::MemberRole::learner;
  CHECK(count_of(in, Severity::problem) == 0);  // nobody asked
  in.members_wanted = 3;
  CHECK(contains(only(in, "members", Severity::problem).text, "without a vote: whitewater-2"));

  for (const status::MemberRole role : {status::MemberRole::leader, status::MemberRole::candidate}) {
    in = ready_member();
    in.members_wanted = 3;
    in.role = role;
    if (role == status::MemberRole::candidate) in.peers[0].role = status::MemberRole::follower;
    CHECK(contains(
        only(in, "members", Severity::problem).text,
        role == status::MemberRole::leader ? "several say that they lead: whitewater-0, whitewater-1" : "nobody says"));
  }
}

TEST_CASE("of an even number of members one may be a learner, since votes are given in odd numbers") {
  DoctorInput in = ready_member();
  in.members_wanted = in.bootstrap.members = 4;
  in.peers.push_back({"whitewater-3", "whitewater-3.x:8090", status::MemberRole::learner, true, "", {}});
  CHECK(count_of(in, Severity::problem) == 0);
  in.peers[1].role = status::MemberRole::learner;
  CHECK(contains(only(in, "members", Severity::problem).text, "without a vote: whitewater-2, whitewater-3"));
}

TEST_CASE("members beyond the largest number of voters are no problem without a vote") {
  DoctorInput in = ready_member();
  in.max_voters = 1;
  in.members_wanted = 3;
  in.peers[0].role = in.peers[1].role = status::MemberRole::learner;
  in.role = status::MemberRole::leader;
  CHECK(count_of(in, Severity::problem) == 0);
  in.max_voters = 3;
  CHECK(contains(only(in, "members", Severity::problem).text, "without a vote: whitewater-1, whitewater-2"));
}

TEST_CASE("the number of members comes with the request, bounded") {
  const auto wanted = [](std::string_view target) {
    const auto route = status::route("GET", target, "v");
    const auto* page = std::get_if<status::DoctorPage>(std::get_if<status::Page>(&route));
    return page != nullptr ? static_cast<int>(page->members_wanted) : -1;
  };
  CHECK(wanted("/whitewater/doctor") == 0);
  CHECK(wanted("/whitewater/doctor?members=3") == 3);
  CHECK(wanted("/whitewater/doctor?members=64") == 64);
  for (const char* wrong : {"0", "65", "-1", "three", "3x", ""}) {
    CHECK(wanted(std::string("/whitewater/doctor?members=") + wrong) == -1);
  }
}

TEST_CASE("0013: a history that nobody compacts is told, with the option that mends it") {
  constexpr std::uint64_t mib = 1UL << 20;
  constexpr std::int64_t day_ms = 24 * 3600 * 1000;
  DoctorInput in = ready_member();
  in.history = {.revisions = 900'000, .keys = 1000, .bytes = 900 * mib};
  const Finding finding = only(in, "history", Severity::warning);
  CHECK(contains(finding.text, "900000 revisions of 1000 keys (900 MiB)"));
  CHECK(contains(finding.next_step, "--auto-compaction-retention"));

  const auto is_told = [](status::History history) { return status::is_unattended(history); };
  CHECK(is_told(in.history));
  // A small store; a large one of keys that were written once or twice; a member that compacts.
  CHECK_FALSE(is_told({.revisions = 900'000, .keys = 1000, .bytes = 200 * mib}));
  CHECK_FALSE(is_told({.revisions = 900'000, .keys = 400'000, .bytes = 900 * mib}));
  CHECK_FALSE(is_told({.revisions = 900'000, .keys = 1000, .bytes = 900 * mib, .is_automatic = true}));
  // Somebody compacts each night; somebody did until two days ago.
  status::History nightly = in.history;
  nightly.was_ever_compacted = true;
  nightly.uncompacted_ms = day_ms;
  CHECK_FALSE(is_told(nightly));
  nightly.uncompacted_ms = 2 * day_ms;
  CHECK(is_told(nightly));
}

TEST_CASE("0013: an index that fills up is told before it refuses writes") {
  DoctorInput in = ready_member();
  in.history = {.index_bytes = 79UL << 20, .index_bytes_max = 100UL << 20};
  CHECK(status::diagnose(in).front().severity == Severity::ok);
  in.history.index_bytes = 80UL << 20;
  CHECK(contains(only(in, "history", Severity::warning).text, "80 of its 100 MiB"));
}

TEST_CASE("the client that holds most is named, and a member without room for a new client is not ready") {
  DoctorInput in = ready_member();
  in.clients.largest = "10.0.0.7 (app)";
  CHECK(status::diagnose(in).front().severity == Severity::ok);
  in.clients.evicted = "10.0.0.8";
  CHECK(status::diagnose(in).front().text.starts_with("a call of 10.0.0.8 was cut off"));
  in.clients.is_crowded = true;
  CHECK(status::diagnose(in).front().severity == Severity::warning);
  CHECK(status::diagnose(in).front().text.ends_with("10.0.0.7 (app)"));
  CHECK(status::is_ready(in.health));
  in.health.overload = "clients hold all the memory for connections";
  CHECK_FALSE(status::is_ready(in.health));
  CHECK(status::diagnose(in).front().severity == Severity::problem);
  CHECK(status::diagnose(in).front().text == in.health.overload + "; the largest client is 10.0.0.7 (app)");
}

TEST_CASE("S174: a member and its replacement count once") {
  DoctorInput in = ready_member();
  in.bootstrap.members = 4;
  in.peers.back().role = status::MemberRole::learner;
  in.peers.push_back({"whitewater-2", "127.0.0.1:8090", status::MemberRole::unreachable, false, "does not answer", {}});
  in.peers.back().id = 0xab;
  CHECK(of_subject(in, "bootstrap", Severity::warning).empty());
  CHECK(of_subject(in, "discovery", Severity::warning).empty());
  const std::string step = only(in, "members", Severity::warning).next_step;
  CHECK((step.starts_with("wait") && step.find("member remove 00000000000000ab") != std::string::npos));
  in.members_wanted = 3;
  CHECK(only(in, "members", Severity::problem).text == "without a vote: whitewater-2");
}

TEST_CASE("S174: a member and its replacement count once also while neither answers") {
  DoctorInput in = ready_member();
  in.bootstrap.members = 4;
  in.peers.back().role = status::MemberRole::unreachable;
  in.peers.back().is_reachable = false;
  DoctorInput::Peer replacement = in.peers.back();
  SECTION("by name") { replacement.address = "127.0.0.1:8090"; }
  SECTION("by address, because its name is not known yet") { replacement.name = replacement.address; }
  in.peers.push_back(replacement);
  CHECK(of_subject(in, "bootstrap", Severity::warning).empty());
  // `doctor` advises removing neither member, because it cannot tell which of the two is the replacement.
  for (const Finding& finding : status::diagnose(in)) CHECK_FALSE(finding.next_step.starts_with("wait"));

  in.peers.back() = {"whitewater-3", "whitewater-3.x:8090", status::MemberRole::unreachable,
                     false,          "does not answer",     {}};
  CHECK(only(in, "bootstrap", Severity::warning).text.starts_with("the cluster has 4 members"));
}

TEST_CASE("doctor names the same members that it counts") {
  DoctorInput in = ready_member();
  in.bootstrap.members = 4;
  in.members_wanted = 5;
  DoctorInput::Peer extra{"whitewater-3", "127.0.0.1:8090",  status::MemberRole::unreachable,
                          false,          "does not answer", {}};
  SECTION("a member and its replacement are both unreachable") {
    in.peers.back().role = status::MemberRole::unreachable;
    in.peers.back().is_reachable = false;
    extra.name = in.peers.back().name;
  }
  SECTION("a learner was scaled in") {
    in.discovery.method = "dns-name";
    extra.votes = false;
  }
  in.peers.push_back(extra);
  CHECK(only(in, "members", Severity::problem).text ==
        "the cluster has 3 members instead of 5: whitewater-0, whitewater-1, whitewater-2");
}

TEST_CASE("a list of peers that lacks a member is to be completed, and no larger number of founders is advised alone") {
  DoctorInput in = ready_member();
  in.discovery.method = "static";
  in.bootstrap.members = 4;
  in.peers.push_back({"whitewater-3", "whitewater-3.x:8090", status::MemberRole::learner, true, "", {}});
  CHECK(only(in, "bootstrap", Severity::warning).next_step.starts_with("list every member in --peers"));
  CHECK(only(in, "discovery", Severity::warning).next_step.starts_with("list every member in --peers"));
}

TEST_CASE("a cluster that would not survive the loss of one member is a warning, unless it is meant to be single") {
  DoctorInput in = ready_member();
  in.voters.resize(2);
  CHECK(only(in, "members", Severity::warning).text.starts_with("the cluster has 2 voting members"));
  in.voters.resize(1);
  in.peers.clear();
  in.bootstrap.members = 1;
  CHECK(only(in, "members", Severity::warning).next_step.starts_with("start more members"));
  in.discovery.found = 1;
  CHECK(of_subject(in, "members", Severity::warning).empty());
}

TEST_CASE("S170: doctor shows what each of two histories holds, and gives no advice that could cost one") {
  DoctorInput in = ready_member();
  in.health.serving.is_diverged = true;
  in.health.serving.has_caught_up = in.health.is_leader_known = false;
  in.holdings = {64, 61, 60};
  for (DoctorInput::Peer& peer : in.peers) {
    peer.fork_index = 25;
    peer.holdings = {34, 31, 30};
  }
  const std::vector<Finding> findings = status::diagnose(in);
  CHECK(std::ranges::count(findings, Severity::problem, &Finding::severity) == 1);
  const Finding finding = only(in, "histories", Severity::problem);
  for (const char* part : {"whitewater-0 holds 40 committed entries from there on, and has 60 keys at revision 61",
                           "whitewater-2 holds 10 committed entries from there on, and has 30 keys at revision 31"}) {
    CHECK(finding.text.find(part) != std::string::npos);
  }
  CHECK(finding.next_step.ends_with("two-histories.md"));
}

TEST_CASE("a backup that has reported and then stands still is a warning") {
  DoctorInput in = ready_member();
  in.unix_s = 1'800'000'000;
  CHECK(of_subject(in, "backup", Severity::warning).empty());
  in.backup_verified_unix_s = in.unix_s - 60;
  CHECK(of_subject(in, "backup", Severity::warning).empty());
  in.backup_verified_unix_s = in.unix_s - 300;
  CHECK(only(in, "backup", Severity::warning).text == "the backup has stood still for 5 min");
}

TEST_CASE("an outranked member without a leader is not advised to force a new cluster") {
  DoctorInput in = ready_member();
  in.health.serving.is_outranked = true;
  in.health.is_leader_known = false;
  for (DoctorInput::Peer& peer : in.peers) peer.is_reachable = false;
  for (const Finding& finding : status::diagnose(in)) CHECK(finding.next_step.find("force-new") == std::string::npos);
  CHECK(of_subject(in, "bootstrap", Severity::problem).size() == 1);
}
