#include "status/doctor.hpp"

#include <algorithm>
#include <iterator>
#include <map>

#include "base/advice.hpp"
#include "base/ids.hpp"
#include "status/absent_members.hpp"
#include "status/damage_findings.hpp"
#include "status/fields.hpp"
#include "status/member_findings.hpp"
#include "status/security.hpp"
#include "status/sickness_findings.hpp"
#include "status/standby_findings.hpp"

namespace whitewater::status {
namespace {

using Findings = std::vector<Finding>;

constexpr const char* bootstrap_subject = "bootstrap";
constexpr const char* discovery_subject = "discovery";
constexpr const char* disk_subject = "disk";
constexpr const char* clock_subject = "clock";
constexpr const char* members_subject = "members";
constexpr const char* reactor_subject = "reactor";
constexpr const char* options_subject = "options";
constexpr const char* placement_subject = "placement";
constexpr const char* addresses_subject = "addresses";
constexpr const char* history_subject = "history";
constexpr const char* clients_subject = "clients";
constexpr std::string_view list_step = "list every member in --peers, on every member, and restart them one by one";
constexpr std::string_view crowd_step =
    "`whitewater top` shows the clients. Look for watches, streams or connections that this one opens and never closes; if it "
    "needs them all, give the members more memory";

std::string joined(const std::vector<std::string>& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : ", ") + name;
  return text;
}

bool is_waiting_for_cluster(const DoctorInput& in) { return in.health.phase == StartupPhase::waiting_for_peers; }

std::size_t wanted_peers(const DoctorInput& in) {
  return in.bootstrap.members != 0 ? lasting_members(in) : static_cast<std::size_t>(in.bootstrap.expect);
}

// Returns true if this member already knows why it has not joined a cluster: for example, its data is damaged, it was
// removed, or its bootstrap was refused. Otherwise the cause may be that discovery finds no peers.
bool has_cause_of_its_own(const DoctorInput& in) {
  const auto& bootstrap = in.bootstrap;
  if (!in.health.damage.empty()) return true;
  return !bootstrap.next_step.empty() || bootstrap.is_foreign || bootstrap.is_removed || bootstrap.is_refused;
}

std::string bootstrap_step(const DoctorInput& in) {
  if (!in.bootstrap.next_step.empty()) return in.bootstrap.next_step;
  if (in.bootstrap.is_foreign) {
    return "choose one of the two, with the same option on all members; until then this member speaks to no other";
  }
  if (in.bootstrap.is_removed) {
    return "to bring it back, delete its pod where rejoin_removed is set (the chart sets it); else start it once "
           "with --rejoin-removed, which sets its data aside. If it is not to come back, stop it. Keep its disk until its "
           "cluster is ready without it: if no member there is whole, `whitewater force-new-cluster` here goes on with this data";
  }
  if (in.bootstrap.is_refused) {
    return "this does not pass by itself. All members need the same --bootstrap-expect and --bootstrap-token, a name "
           "of their own, and one cluster under their service; `whitewater config` at each shows what it has";
  }
  if (!in.discovery.next_step.empty()) return in.discovery.next_step;
  const std::string there =
      "run `whitewater doctor` at the members that it waits for: it tells why they do not answer; a firewall "
      "or network policy must allow the port between the members";
  if (in.bootstrap.expect != 0) {
    return there + ". A cluster forms only when all " + std::to_string(in.bootstrap.expect) +
           " are there: is --bootstrap-expect the number of replicas?";
  }
  return there + ". --bootstrap-expect N states how many members found the cluster, for less waiting and more safety";
}

// Maps a failed health check to the topic and the recommended next step of its finding.
struct CheckRow {
  std::string_view check;
  std::string_view about;
  std::string_view next_step;
};
constexpr CheckRow check_rows[] = {
    {"event_loop", "process",
     "is the process starved of CPU (limits, a busy node) or stopped? The liveness probe restarts it"},
    {"disk_watchdog", disk_subject, "look at the volume and its node: the liveness probe restarts this member"},
    {"fatal", "process", "the log of this member says what failed; it ends by itself"},
    {"initial_check", damage_subject,
     "wait: it reads its whole store once, as --initial-check asks. `whitewater members` shows who answers"},
    {"serializable_read", disk_subject, base::replace_disk_advice},
    {"non_learner", members_subject,
     "it gets its vote once it keeps up with the leader; `whitewater member promote` gives it now"},
    {"member", members_subject,
     "the leader adds a member that asks, within seconds. `whitewater members` and `whitewater membership history` at "
     "another member tell what it does instead; `whitewater member add ADDRESS` asks it to"},
    {"leader", members_subject,
     "an election takes seconds. If it stays so, the members do not reach each other: a "
     "firewall or network policy must allow their port between them. The runbook WhitewaterNoLeader has rarer causes"},
    {"applied", members_subject,
     "wait while the numbers grow; when they stand still, look at the disk here and at the network to the leader"},
    {"disk", disk_subject, "look at the volume and its node (`iostat`)"},
    {"not_draining", "process", "it was asked to stop or to drain; a restart makes it ready again"},
};

// If fewer than a majority of the voters respond, adds that fact to `finding`. It also replaces `finding.next_step`
// with advice on how to regain a majority, because no other remedy works until then.
void explain_lost_majority(const DoctorInput& in, Finding& finding) {
  const auto votes = [](const DoctorInput::Peer& peer) {
    return peer.is_reachable && peer.role != MemberRole::learner && peer.role != MemberRole::damaged;
  };
  const auto others = static_cast<std::size_t>(std::count_if(in.peers.begin(), in.peers.end(), votes));
  const std::size_t answering = others + (in.health.member == Standing::voter ? 1 : 0);
  const std::size_t voters = in.voters.empty() ? in.bootstrap.members : in.voters.size();
  if (2 * answering > voters) return;
  finding.text +=
      ": " + std::to_string(answering) + " of " + std::to_string(voters) + " voters answer, and a majority is needed";
  finding.next_step = "start the others again with their volumes: the cluster goes on by itself, and nothing is lost. ";
  finding.next_step += lost_volumes_step;
}

// Extends the finding about a missing leader if this member's disk has lost acknowledged entries. The member does not
// help to elect a leader that lacks those entries, so even a majority of running members may fail to elect one.
void explain_lost_entries(const DoctorInput& in, Finding& finding) {
  if (in.disk.returned.empty() || in.health.serving.has_caught_up) return;
  finding.text += "; " + in.disk.returned + ", and helps elect no leader without them";
  finding.next_step =
      "start every other member with its volume: one that holds the entries is elected, and nothing is lost. Only if "
      "no such member is left: restore a backup, or run `whitewater force-new-cluster` here to go on without these "
      "writes";
}

const CheckRow* row_of(std::string_view check) {
  const auto* row = std::find_if(std::begin(check_rows), std::end(check_rows),
                                 [check](const CheckRow& one) { return one.check == check; });
  return row == std::end(check_rows) ? nullptr : row;
}

// Returns true if the failure of `check` is only a consequence of another problem. `doctor` does not report such
// checks.
bool is_consequence(std::string_view check, const DoctorInput& in, const AbsentMembers& absent) {
  if (check == "leader" && absent.explains_no_leader) return true;
  // `is_outranked` means that two clusters have formed where there should be one, and that this member's cluster must
  // be discarded. The usual advice for a missing leader, to force a new cluster from this member, would then be wrong.
  if (check == "leader" && in.health.serving.is_outranked) return true;
  // A forked log also makes the checks `leader`, `serving` and `applied` fail. judge_histories() reports the fork
  // itself. The usual advice for those three checks could destroy one side's data, so suppress it.
  if (in.health.serving.is_diverged && (check == "leader" || check == "serving" || check == "applied")) return true;
  // Without a leader, a member cannot learn the cluster's commit index, so it cannot catch up.
  if (check == "applied" && !in.health.is_leader_known) return true;
  if (!in.health.damage.empty()) {
    if (check == "serializable_read" || check == "applied" || check == "initial_check") return true;
    if (check == "serving" && is_waiting_for_cluster(in)) return true;
  }
  const bool is_of_membership = check == "member" || check == "non_learner" || check == "leader" ||
                                check == "applied" || check == "initial_check";
  if (in.health.phase != StartupPhase::serving) return is_of_membership;
  return in.health.member == Standing::none && is_of_membership && check != "member";
}

void add_failed_checks(const DoctorInput& in, const AbsentMembers& absent, Findings& findings) {
  std::vector<std::string> told;
  for (const CheckResult& result : run_checks(ProbeKind::healthz, in.health)) {
    if (result.error.empty() || is_consequence(result.name, in, absent)) continue;
    if (std::find(told.begin(), told.end(), result.error) != told.end()) continue;
    told.push_back(result.error);
    Finding finding{Severity::problem, "process", result.error, {}};
    // add_standby() already reports a standby cluster whose copy of the data is incomplete or out of date, so do not
    // report it twice.
    if (result.obstacle == Obstacle::standby_loading || result.obstacle == Obstacle::stale_standby) continue;
    if (result.name == "data_corruption" && in.health.damage.empty() && in.health.serving.is_fenced) {
      finding.about = standby_subject;
      finding.next_step = fence_step;
    } else if (result.name == "data_corruption") {
      finding.about = damage_subject;
      finding.next_step = damage_step(in.damage.own);
    } else if (result.name == "space") {
      finding.about = disk_subject;
      finding.text = in.health.space_error;
      finding.next_step = in.health.space_step;
    } else if (const CheckRow* row = row_of(result.name)) {
      finding.about = row->about;
      finding.next_step = row->next_step;
    } else if (in.health.phase == StartupPhase::serving && in.health.serving.is_outranked) {
      finding.about = bootstrap_subject;
      finding.next_step = "`whitewater members` at both shows who belongs to which";
    } else if (result.obstacle == Obstacle::enabling_auth) {
      finding.next_step = "wait. If it stays so, the line `auth is not enabled yet` in this member's log has the cause";
    } else if (result.obstacle == Obstacle::overloaded) {
      finding.about = clients_subject;
      finding.text += "; the largest client is " + in.clients.largest;
      finding.next_step = crowd_step;
    } else if (is_waiting_for_cluster(in)) {
      finding.about = bootstrap_subject;
      finding.next_step = bootstrap_step(in);
    } else {
      finding.next_step = "wait: this member's log shows the progress";
    }
    if (result.name == "member" && !in.health.phase_text.empty()) finding.text += ": " + in.health.phase_text;
    if (result.name == "leader") {
      explain_lost_majority(in, finding);
      explain_lost_entries(in, finding);
    }
    findings.push_back(std::move(finding));
  }
}

void add_clients(const DoctorInput& in, Findings& findings) {
  // An overloaded member needs no warning here, because a failed health check already reports the overload.
  if (in.clients.is_crowded && in.health.overload.empty()) {
    findings.push_back(
        {Severity::warning, clients_subject,
         "the memory for connections, streams and watches runs out, and large clients get no more; the largest is " +
             in.clients.largest,
         std::string(crowd_step)});
  }
  if (in.clients.evicted.empty()) return;
  if (in.clients.was_dismissed) {
    findings.push_back(
        {Severity::warning, clients_subject,
         "a connection of " + in.clients.evicted + " was closed: the index of the keys needed its memory",
         "`whitewater top` names the prefix that grows, and the clients that hold most", true});
    return;
  }
  findings.push_back(
      {Severity::warning, clients_subject,
       "a call of " + in.clients.evicted + " was cut off: that client took nothing while others needed the memory",
       "look whether that client is paused, short of CPU, or behind a slow network", true});
}

// Warns if prefix quotas are nearly or fully used. The finding gives only counts and no prefixes, because any user may
// see it.
void add_quotas(const DoctorInput& in, Findings& findings) {
  if (in.quotas.near == 0) return;
  std::string text = "prefixes that have used 80 % of their quota or more: " + std::to_string(in.quotas.near);
  if (in.quotas.reached != 0)
    text += "; of these, those where writes are refused: " + std::to_string(in.quotas.reached);
  findings.push_back(
      {Severity::warning, "quotas", std::move(text),
       "`whitewater top` names them, and shows who writes. Delete keys, or raise the limit with `whitewater quota set`"});
}

void add_bootstrap(const DoctorInput& in, Findings& findings) {
  // Report a second cluster that discovery has found among the peer addresses. Skip this if the second cluster takes
  // precedence over this member's (`is_outranked`), because a failed health check reports that case.
  if (!in.bootstrap.other_cluster.empty() && !in.health.serving.is_outranked) {
    findings.push_back({Severity::problem, bootstrap_subject,
                        in.bootstrap.rivalry.empty()
                            ? "another cluster, " + in.bootstrap.other_cluster + ", answers under this service"
                            : in.bootstrap.rivalry,
                        "find its members with `whitewater members --endpoints` at each address, and stop those of the "
                        "wrong one. The runbook WhitewaterSeveralLeaders tells how they join again"});
  }
  if (in.bootstrap.expect != 0 && lasting_members(in) > in.bootstrap.expect) {
    const std::string members = std::to_string(lasting_members(in));
    const std::string state_it = "state --bootstrap-expect " + members + " on all members";
    findings.push_back({Severity::warning, bootstrap_subject,
                        "the cluster has " + members + " members, and after the loss of disks " +
                            std::to_string(in.bootstrap.expect) + " of them could found a second one",
                        in.discovery.method == "static" || in.discovery.method.empty()
                            ? std::string(list_step) + ". Leave out --bootstrap-single and --bootstrap-expect"
                            : state_it + "; with the chart, `helm upgrade` with replicaCount=" + members +
                                  " does it, and restarts nobody"});
  }
  if (!in.bootstrap.is_inferred) return;
  const std::string count = in.bootstrap.members != 0 ? std::to_string(in.bootstrap.members) : "N";
  findings.push_back({Severity::warning, bootstrap_subject,
                      "the number of founders is not stated; it is inferred from who answers",
                      "--bootstrap-expect " + count + " (WHITEWATER_BOOTSTRAP_EXPECT) states it on all members"});
}

std::string discovery_step(const DoctorInput& in) {
  if (!in.discovery.next_step.empty()) return in.discovery.next_step;
  std::string look = "`whitewater discover` asks now and says what to check";
  if (in.discovery.method == "dns") {
    return look +
           "; `kubectl get endpoints SERVICE` shows what the records are made of, and the headless service "
           "needs publishNotReadyAddresses: true for members that are not ready yet";
  }
  return look;
}

void add_discovery(const DoctorInput& in, Findings& findings) {
  const auto& discovery = in.discovery;
  if (discovery.method.empty()) {
    findings.push_back({Severity::ok, discovery_subject, "no discovery: " + discovery.reason, {}});
    return;
  }
  // A discovery failure is a problem while this member is still looking for its cluster. Afterwards it is just a
  // warning, because the member then needs discovery only for peers that move or join.
  const Severity severity = is_waiting_for_cluster(in) ? Severity::problem : Severity::warning;
  for (const std::string& problem : discovery.access_problems) {
    findings.push_back({discovery.is_known ? Severity::warning : severity, discovery_subject, problem,
                        "`kubectl auth can-i --list --as=system:serviceaccount:NAMESPACE:NAME` shows what it may do"});
  }
  const std::string where = discovery.method + " (" + discovery.reason + "), " + discovery.place;
  const std::string count = std::to_string(discovery.found);
  const std::size_t wanted = wanted_peers(in);
  const std::string since = std::to_string(discovery.stale_ms / 1000) + " s";
  const std::string error = discovery.last_error.empty() ? "" : ": " + discovery.last_error;
  // An empty peers file is harmless if all members are reachable. An init container writes the file once, with the pods
  // that exist at that time, so the first pod's file stays empty.
  const bool is_needless = !discovery.names_everybody && !is_waiting_for_cluster(in) && !in.peers.empty() &&
                           std::ranges::all_of(in.peers, &DoctorInput::Peer::is_reachable);
  if (!discovery.is_known && is_needless) {
    findings.push_back(
        {Severity::ok, discovery_subject, "all members answer, although none is named by " + where + error, {}});
  } else if (!discovery.is_known) {
    findings.push_back(
        {severity, discovery_subject, "no answer for " + since + " from " + where + error, discovery_step(in)});
  } else if (discovery.names_everybody && discovery.found < wanted && discovery.is_settling) {
    findings.push_back({Severity::ok,
                        discovery_subject,
                        "names " + count + " of " + std::to_string(wanted) + " members so far: " + where,
                        {}});
  } else if (discovery.names_everybody && discovery.found < wanted) {
    findings.push_back(
        {severity, discovery_subject,
         "records are missing: " + count + " of " + std::to_string(wanted) + " members are named by " + where + error,
         discovery.method == "static" && error.empty() ? std::string(list_step) : discovery_step(in)});
  } else if (!discovery.last_error.empty()) {
    findings.push_back(
        {Severity::warning, discovery_subject,
         "the last good answer is " + since + " old, from " + where + error + "; what was known stays in use",
         discovery_step(in)});
  } else {
    findings.push_back({Severity::ok, discovery_subject, "names " + count + " members: " + where, {}});
  }
}

void add_disk(const DoctorInput& in, Findings& findings) {
  const auto& disk = in.disk;
  const std::string log = disk.log_strategy.empty()
                              ? "the log is not open"
                              : "log written by " + disk.log_strategy + " (" + disk.log_reason + ")";
  Findings found;
  if (disk.is_volatile) {
    found.push_back(
        {Severity::warning, disk_subject,
         "no volume: " + disk.path + " is on " + disk.filesystem + ", which is gone with the pod or at a reboot",
         "the member then comes back as a new one, and a restart of all members at once loses everything. "
         "Keep the data directory on a disk; in Kubernetes, use a volumeClaimTemplate"});
  }
  if (!disk.sync_risk.empty()) {
    found.push_back({Severity::warning, disk_subject, disk.sync_risk,
                     "for data that must survive a crash use a block volume, or a folder on a disk of this machine"});
  }
  if (!disk.returned.empty()) {
    found.push_back({Severity::warning, disk_subject, "at its start, " + disk.returned,
                     "it gets them back from the others. If nobody has restored this disk, it has lost synced data: "
                     "look at the volume and its write cache. A restart ends this warning"});
  }
  if (!disk.space_risk.empty()) {
    found.push_back({Severity::warning, disk_subject, disk.space_risk, disk.space_advice});
  }
  if (disk.is_buffered) {
    found.push_back({Severity::warning, disk_subject, log + ": it goes through the page cache",
                     "use a file system with O_DIRECT (ext4, xfs): it is faster and more predictable", true});
  }
  if (disk.write_us >= slow_write_us_min) {
    found.push_back({Severity::warning, disk_subject,
                     "slow: one durable write took " + std::to_string(disk.write_us / 1000) +
                         " ms at the median of the start-up probe",
                     "every write of a client waits for it; use a faster volume (local SSD)", true});
  }
  if (found.empty()) {
    found.push_back({Severity::ok, disk_subject, disk.path + " is on " + disk.filesystem + "; " + log, {}});
  }
  findings.insert(findings.end(), found.begin(), found.end());
}

void add_reactor(const DoctorInput& in, Findings& findings) {
  const std::string text = in.reactor.name + ": " + in.reactor.reason;
  if (!in.reactor.is_second_choice) {
    findings.push_back({Severity::ok, reactor_subject, text, {}});
    return;
  }
  const std::string way = in.reactor.next_step.empty() ? "" : "To use io_uring, " + in.reactor.next_step + ". ";
  findings.push_back({Severity::warning, reactor_subject, "io_uring is not used; " + text,
                      "nothing is broken, requests cost more CPU. " + way + "If epoll is intended, set --reactor epoll",
                      true});
}

void add_etcd_port(const DoctorInput& in, Findings& findings) {
  const auto& port = in.etcd_port;
  if (!port.open_at.empty()) {
    findings.push_back({Severity::ok, addresses_subject, "etcd's port is open at " + port.open_at, {}});
  } else if (!port.reason.empty()) {
    findings.push_back({Severity::ok,
                        addresses_subject,
                        "etcd's port 2379 is not open here: " + port.reason + "; etcd's clients use " + in.address,
                        {}});
  }
}

void add_history(const DoctorInput& in, Findings& findings) {
  if (in.history.index_bytes >= in.history.index_bytes_max / 10 * 8) {
    findings.push_back(
        {Severity::warning, history_subject,
         "the index takes " + std::to_string(in.history.index_bytes >> 20) + " of its " +
             std::to_string(in.history.index_bytes_max >> 20) + " MiB of memory, for " +
             std::to_string(in.history.keys) + " keys and " + std::to_string(in.history.revisions) +
             " revisions; a full index refuses writes",
         "compact (`whitewater compaction current`) and set --auto-compaction-retention: deleted keys take memory until "
         "they are compacted. If the keys are needed, give every member more memory"});
  }
  if (!is_unattended(in.history)) return;
  findings.push_back(
      {Severity::warning, history_subject,
       "the store keeps " + std::to_string(in.history.revisions) + " revisions of " + std::to_string(in.history.keys) +
           " keys (" + std::to_string(in.history.bytes >> 20) +
           " MiB), and nobody compacts them: it grows with each write, on the disk and in memory",
       "set --auto-compaction-retention, for example to 24h, on every member (in the chart "
       "config.auto_compaction_retention); or have a client compact from time to time: `whitewater compaction REVISION`"});
}

void add_config(const DoctorInput& in, Findings& findings) {
  const auto& config = in.config;
  if (!config.problem.empty()) {
    findings.push_back(
        {Severity::problem, options_subject,
         "the options file has changed, and the next start fails: " + config.problem,
         "correct " + config.path +
             " before anything restarts this member; until then it goes on with the options that it has. Members that "
             "share the file are in the same danger"});
    // Do not also advise a restart to apply changed options, because the member would not start with an invalid options
    // file.
    return;
  }
  if (config.waiting_for_restart.empty()) return;
  findings.push_back({Severity::warning, options_subject,
                      "changed in " + config.path + " and not in force yet: " + joined(config.waiting_for_restart),
                      "restart this member"});
}

void add_placement(const DoctorInput& in, Findings& findings) {
  for (std::string& risk : placement_risks(in.voters)) {
    findings.push_back({Severity::warning, placement_subject, std::move(risk),
                        "spread the members over three machines, and over three zones where there are as many; the "
                        "chart does so by podAntiAffinityPreset and topologySpread"});
  }
}

// Reports a problem if several running members have the same name. Sharing a name is normal only while one member
// replaces the other.
void add_doubles(const DoctorInput& in, Findings& findings) {
  std::map<std::string, std::vector<std::string>> addresses{{in.name, {in.address}}};
  for (const auto& peer : in.peers) {
    if (peer.is_reachable) addresses[peer.name].push_back(peer.address);
  }
  for (const auto& [name, places] : addresses) {
    if (places.size() < 2) continue;
    std::string list;
    for (const std::string& place : places) list += (list.empty() ? "" : " and ") + place;
    findings.push_back({Severity::problem, members_subject,
                        std::to_string(places.size()) + " members that run are called " + name + ": " + list,
                        "each member needs a name (POD_NAME) and a data directory of its own; stop the wrong one, then "
                        "`whitewater member remove` takes it out by id"});
  }
}

// Warns about peers that are reachable but not ready. It skips the causes that `doctor` reports separately: damaged
// data, a symptom such as a slow disk or link, a forked log and a missing leader.
void add_unready_peers(const DoctorInput& in, Findings& findings) {
  if (!in.health.is_leader_known) return;
  for (const auto& peer : in.peers) {
    const auto is_damaged = [&](const repair::MemberReport& other) {
      return other.name == peer.name && other.report && other.report->condition != repair::Condition::whole;
    };
    if (!peer.is_reachable || peer.is_ready || peer.fork_index != 0 || peer.symptom != base::Symptom::none ||
        std::ranges::any_of(in.damage.others, is_damaged))
      continue;
    findings.push_back({Severity::warning, members_subject, peer.name + " is not ready: " + peer.reason,
                        "`whitewater doctor --endpoints " + peer.address + "` has the next step"});
  }
}

std::string silent_peer_step(const DoctorInput& in, const DoctorInput::Peer& peer) {
  const std::string remove = "`whitewater member remove " + base::to_hex(base::NodeId(peer.id)) + "`";
  if (is_being_replaced(in, peer)) {
    return "wait: a new member takes its place once that member has caught up. If this lasts, " + remove +
           " takes the old one out";
  }
  if (in.discovery.method == "dns-name") {
    return "start it again, or start a new member, which takes its vote. If it was scaled in, " + remove +
           " takes it out now";
  }
  // A static list of peers implies that the cluster does not run on Kubernetes, so the advice refers to systemd.
  const std::string look = in.discovery.method == "static"
                               ? "look at its process and its log (`systemctl status whitewater` at its machine)"
                               : "`kubectl get pod " + peer.name + "` and its log";
  return look + "; a member that stays away is replaced by a new one of its name";
}

void add_backup(const DoctorInput& in, Findings& findings) {
  const std::int64_t silence_s = in.unix_s - in.backup_verified_unix_s;
  if (in.backup_verified_unix_s == 0 || silence_s < backup_silence_s_max) return;
  findings.push_back(
      {Severity::warning, "backup", "the backup has stood still for " + std::to_string(silence_s / 60) + " min",
       "read the log of `whitewater backup`; after a rotation it needs the new secret or certificate too. If "
       "it was stopped for good, this warning ends when the members restart"});
}

void add_peers(const DoctorInput& in, const AbsentMembers& absent, Findings& findings) {
  for (const auto& peer : in.peers) {
    const bool is_told = std::find(absent.members.begin(), absent.members.end(), &peer) != absent.members.end();
    if (peer.is_reachable || is_told) continue;
    findings.push_back({Severity::warning, members_subject, peer.name + " (" + peer.address + "): " + peer.reason,
                        silent_peer_step(in, peer)});
  }
  add_too_few_voters(in, findings);
  add_unready_peers(in, findings);
  add_doubles(in, findings);
  for (const auto& peer : in.peers) {
    const std::int64_t offset = peer.clock_offset_ms.value_or(0);
    if (offset <= clock_offset_ms_max && offset >= -clock_offset_ms_max) continue;
    const std::string amount = std::to_string((offset < 0 ? -offset : offset) / 1000) + " s";
    findings.push_back({Severity::warning, clock_subject,
                        "the clock of " + peer.name + " is " + amount + (offset < 0 ? " behind" : " ahead"),
                        "consensus does not depend on it; certificates, tokens and the times of log lines do: look at "
                        "the time service of both nodes"});
  }
}

std::vector<std::string> names_with_role(const DoctorInput& in, MemberRole role) {
  std::vector<std::string> names;
  if (in.role == role) names.push_back(in.name);
  for (const auto& peer : in.peers) {
    if (peer.role == role) names.push_back(peer.name);
  }
  return names;
}

// Checks that the cluster has as many members as the `doctor` request expects, that enough of them vote, and that
// exactly one reports being the leader.
void add_wanted(const DoctorInput& in, Findings& findings) {
  // A member without a cluster is already reported as a problem elsewhere.
  if (in.members_wanted == 0 || in.bootstrap.members == 0) return;
  Findings found;
  const std::string wanted = std::to_string(in.members_wanted);
  const std::size_t members = lasting_members(in);
  if (members != in.members_wanted) {
    std::vector<std::string> names = lasting_peer_names(in);
    names.insert(names.begin(), in.name);
    found.push_back(
        {Severity::problem, members_subject,
         "the cluster has " + std::to_string(members) + " members instead of " + wanted + ": " + joined(names),
         members > in.members_wanted
             ? "`whitewater scale --to " + wanted +
                   "` takes out the highest ordinals, `whitewater member remove NAME` any other"
             : "a missing member joins once it runs and finds the others: run `whitewater doctor` there"});
  }
  // The cluster keeps its number of voters odd and at most max_voters. Any further members are learners.
  const std::uint64_t voters_most = std::min(in.members_wanted, in.max_voters);
  const std::uint64_t voters = voters_most % 2 == 0 ? voters_most - 1 : voters_most;
  const auto learners = names_with_role(in, MemberRole::learner);
  if (learners.size() > in.members_wanted - voters) {
    found.push_back({Severity::problem, members_subject, "without a vote: " + joined(learners),
                     "learners that keep up vote within seconds; `whitewater membership history` tells what happened"});
  }
  const auto leaders = names_with_role(in, MemberRole::leader);
  if (leaders.size() != 1) {
    found.push_back({Severity::problem, members_subject,
                     leaders.empty() ? "nobody says that it leads" : "several say that they lead: " + joined(leaders),
                     "an election may be running: ask again in some seconds"});
  }
  if (found.empty()) {
    found.push_back(
        {Severity::ok, members_subject, wanted + " members as asked for, " + leaders.front() + " leads", {}});
  }
  findings.insert(findings.end(), found.begin(), found.end());
}

std::string role_text(const DoctorInput& in) {
  if (in.health.is_leader) return "leads";
  return in.health.member == Standing::learner ? "is a learner in" : "is a voter in";
}

}  // namespace

constexpr std::array<std::string_view, 3> severity_names{"ok", "warning", "problem"};

std::string_view describe(Severity severity) { return severity_names.at(static_cast<std::size_t>(severity)); }

std::vector<Finding> diagnose(const DoctorInput& input) {
  Findings findings;
  if (std::optional<Finding> histories = judge_histories(input)) findings.push_back(std::move(*histories));
  const bool takes_part = !input.health.serving.is_diverged && !input.health.serving.is_outranked;
  const AbsentMembers absent = takes_part ? judge_absent_members(input) : AbsentMembers();
  if (absent.explains_no_leader) findings.push_back(*absent.finding);
  add_outrun_members(input, findings);
  add_failed_checks(input, absent, findings);
  if (findings.empty() && !is_known_to_load(input.health)) {
    findings.push_back({Severity::ok,
                        members_subject,
                        "ready: " + role_text(input) + " a cluster of " + std::to_string(lasting_members(input)),
                        {}});
  }
  if (absent.finding && !absent.explains_no_leader) findings.push_back(*absent.finding);
  Findings discovery;
  add_discovery(input, discovery);
  const bool is_first = is_waiting_for_cluster(input) && !has_cause_of_its_own(input);
  if (is_first) findings.insert(findings.begin(), discovery.begin(), discovery.end());
  add_damage(input, findings);
  add_sickness(input, findings);
  add_bootstrap(input, findings);
  add_peers(input, absent, findings);
  add_wanted(input, findings);
  add_config(input, findings);
  add_disk(input, findings);
  add_history(input, findings);
  add_backup(input, findings);
  add_clients(input, findings);
  add_quotas(input, findings);
  add_standby(input, findings);
  if (!is_first) findings.insert(findings.end(), discovery.begin(), discovery.end());
  add_placement(input, findings);
  add_reactor(input, findings);
  add_etcd_port(input, findings);
  add_security(input, findings);
  Findings ordered;
  for (const Severity severity : {Severity::problem, Severity::warning, Severity::ok}) {
    for (const bool can_wait : {false, true}) {
      std::copy_if(findings.begin(), findings.end(), std::back_inserter(ordered),
                   [=](const Finding& one) { return one.severity == severity && one.can_wait == can_wait; });
    }
  }
  return ordered;
}

void fields(Fields& io, Finding& finding) {
  io.choice("severity", finding.severity, severity_names, Severity::warning);
  io("about", finding.about);
  io("text", finding.text);
  io("next_step", finding.next_step);
  io.sparse("can_wait", finding.can_wait);
}

void fields(Fields& io, Diagnosis& diagnosis) {
  io("name", diagnosis.name);
  io("address", diagnosis.address);
  io("ready", diagnosis.ready);
  io.require(io("findings", diagnosis.findings));
}

std::string encode_doctor(const DoctorInput& input, std::span<const Finding> findings) {
  return to_json(Diagnosis{input.name, input.address, is_ready(input.health), {findings.begin(), findings.end()}}) +
         '\n';
}

}  // namespace whitewater::status
