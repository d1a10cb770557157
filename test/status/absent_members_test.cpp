// Members that are not there: which are scaled in, which were stopped, which merely restart, and the way out of each.
#include "status/absent_members.hpp"

#include <algorithm>

#include "catch.hpp"

using namespace whitewater;
using status::DoctorInput;
using status::Finding;
using status::Severity;

namespace {

// Member 0 of `count`, which all answer.
DoctorInput cluster_of(std::uint32_t count) {
  DoctorInput in;
  in.name = "ww-0";
  in.role = status::MemberRole::follower;
  in.stateful_set = "ww";
  in.ordinal = 0;
  in.health.phase = status::StartupPhase::serving;
  in.health.member = status::Standing::voter;
  in.health.is_leader_known = true;
  in.bootstrap.members = in.bootstrap.expect = count;
  in.discovery = {"dns", "SERVICE_NAME is set", "x", count, false, true, true, 0, "", "", {}};
  in.reactor = {"io_uring", "", false, ""};
  for (std::uint32_t i = 1; i < count; ++i) {
    DoctorInput::Peer peer;
    peer.name = "ww-" + std::to_string(i);
    peer.address = peer.name + ".x:8090";
    peer.role = i == 1 ? status::MemberRole::leader : status::MemberRole::follower;
    peer.is_reachable = true;
    peer.ordinal = i;
    in.peers.push_back(peer);
  }
  return in;
}

// The members from this ordinal on give no answer.
void silence(DoctorInput& in, std::uint32_t first) {
  for (DoctorInput::Peer& peer : in.peers) {
    if (*peer.ordinal < first) continue;
    peer.is_reachable = false;
    peer.role = status::MemberRole::unreachable;
    peer.reason = "its name does not resolve";
  }
}

bool tells(const std::string& text, std::string_view part) { return text.find(part) != std::string::npos; }

bool has_text(const DoctorInput& in, std::string_view part) {
  const auto findings = status::diagnose(in);
  return std::any_of(findings.begin(), findings.end(),
                     [&](const Finding& one) { return tells(one.text, part) || tells(one.next_step, part); });
}

}  // namespace

TEST_CASE("when a majority has no pods, the first finding says how to start them again, and none contradicts it") {
  DoctorInput in = cluster_of(3);
  silence(in, 1);
  in.health.is_leader_known = false;
  in.health.applied_lag_ms = status::applied_lag_ms_max + 1;
  in.health.applied_index = in.health.committed_index = 3;
  for (DoctorInput::Peer& peer : in.peers) peer.absent_ms = 1'000;
  const Finding first = status::diagnose(in).front();
  CHECK(first.severity == Severity::problem);
  CHECK(first.text == "2 of 3 members have no pod; a majority is needed");
  CHECK(tells(first.next_step, "`kubectl scale --replicas=3 statefulset/ww`"));
  CHECK_FALSE(has_text(in, "3 of 3 entries"));
  CHECK_FALSE(has_text(in, "kubectl get pod"));
  CHECK_FALSE(has_text(in, "no leader"));

  // They said good-bye, and DNS still names them.
  for (DoctorInput::Peer& peer : in.peers) {
    peer.absent_ms.reset();
    peer.stopped_ms = 8'000;
  }
  CHECK(status::diagnose(in).front().text == "2 of 3 members were stopped and are not back; a majority is needed");
  CHECK(tells(status::diagnose(in).front().next_step, "`kubectl scale --replicas=3 statefulset/ww`"));
  CHECK(tells(status::diagnose(in).front().next_step, "`whitewater force-new-cluster`"));
}

TEST_CASE("silence alone is no sign of a member that is scaled in") {
  DoctorInput in = cluster_of(3);
  silence(in, 1);
  in.health.is_leader_known = false;
  CHECK_FALSE(status::judge_absent_members(in).finding.has_value());
  CHECK(has_text(in, "start the others again with their volumes"));
  in = cluster_of(5);
  silence(in, 3);
  CHECK_FALSE(status::judge_absent_members(in).finding.has_value());
  // Of five two are stopped and one is silent: starting the two is enough. Of two that are silent it is not.
  in = cluster_of(5);
  silence(in, 2);
  in.health.is_leader_known = false;
  in.peers[3].stopped_ms = 1;
  CHECK(status::judge_absent_members(in).finding.has_value());
  in.peers[0].is_reachable = false;
  CHECK_FALSE(status::judge_absent_members(in).finding.has_value());
}

TEST_CASE("members that were scaled in and still vote are named with the command that removes them") {
  DoctorInput in = cluster_of(5);
  silence(in, 3);
  SECTION("the StatefulSet says so") { in.peers[2].is_scaled_in = in.peers[3].is_scaled_in = true; }
  SECTION("they have been without an address for long") {
    in.peers[2].absent_ms = in.peers[3].absent_ms = status::absent_ms_min;
  }
  const auto findings = status::diagnose(in);
  CHECK(findings.front().severity == Severity::warning);
  CHECK(tells(findings.front().text, "2 of 5 members have no pod and still vote"));
  CHECK(findings.front().next_step.starts_with("`whitewater scale --to 3` takes them out"));
  CHECK_FALSE(has_text(in, "kubectl get pod"));
  in.peers[2].votes = in.peers[3].votes = false;
  const auto finding = status::judge_absent_members(in).finding;
  REQUIRE(finding.has_value());
  CHECK(finding->severity == Severity::ok);
  CHECK(tells(finding->text, "no vote"));
}

TEST_CASE("a member that merely restarts is not taken for one that is scaled in") {
  DoctorInput in = cluster_of(3);
  silence(in, 2);
  in.peers[1].stopped_ms = 5'000;
  in.peers[1].absent_ms = status::absent_ms_min - 1;
  CHECK_FALSE(status::judge_absent_members(in).finding.has_value());
  CHECK(has_text(in, "`kubectl get pod ww-2`"));
  DoctorInput listed = in;
  listed.discovery.method = "static";
  CHECK(has_text(listed, "`systemctl status whitewater`"));
  // A StatefulSet never lacks a pod below one that it keeps: this one waits for a node.
  in = cluster_of(3);
  in.peers[0].is_reachable = false;
  in.peers[0].absent_ms = 10 * status::absent_ms_min;
  CHECK_FALSE(status::judge_absent_members(in).finding.has_value());
}

TEST_CASE("surplus members are named with the command that removes the last ones") {
  DoctorInput in = cluster_of(5);
  in.members_wanted = 3;
  CHECK(tells(status::diagnose(in).front().next_step, "`whitewater scale --to 3`"));
}
