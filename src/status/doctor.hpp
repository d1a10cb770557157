// The logic of `whitewater doctor` (GET /whitewater/doctor). It turns facts about a member, which the server collects,
// into findings, each with a recommended next step if there is one.
//
// The health checks (health.hpp) decide whether a member is ready. Each failed check becomes a finding of severity
// `problem`, so an unready member always has at least one. The other findings explain a problem or warn of a future
// one. The functions do no I/O and may run on any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/symptom.hpp"
#include "repair/report.hpp"
#include "status/health.hpp"
#include "status/history.hpp"
#include "status/member_state.hpp"
#include "status/placement.hpp"
#include "status/standby.hpp"

namespace whitewater::status {

// `doctor` warns of a slow disk if the median log write takes at least this long, because every write request is then
// at least as slow.
inline constexpr std::int64_t slow_write_us_min = 10'000;
// `doctor` warns if a peer's clock differs from this member's by more than this. Raft does not need synchronized
// clocks, but certificates, tokens and people who compare logs do.
inline constexpr std::int64_t clock_offset_ms_max = 1'000;

// `whitewater backup` reports several times a minute. After this long without a report, the backup counts as stalled.
inline constexpr std::int64_t backup_silence_s_max = 120;

// `doctor` warns when a certificate expires in fewer than this many days.
inline constexpr std::int64_t certificate_days_min = 21;

struct DoctorInput {
  struct Bootstrap {
    // The number of initial members that was set with --bootstrap-expect, or 0 if none was set.
    std::uint64_t expect = 0;
    // True if the bootstrap was refused and needs an operator's decision. `health.phase_text` has the reason.
    bool is_refused = false;
    // What the operator should do about the bootstrap state in `health.phase_text`. If it is empty, `doctor` gives
    // general advice.
    std::string next_step;
    bool is_removed = false;  // True if this member was removed from its cluster.
    // True if the number of initial members was inferred from the discovered peers instead of being configured. It is
    // set only if the bootstrap took place since this process started.
    bool is_inferred = false;
    // True if this member waits because its data belongs to another namespace. `health.phase_text` has the details.
    bool is_foreign = false;
    // The id of a second cluster that discovery has found among this member's peer addresses, such as in the same
    // Kubernetes Service. It is empty if there is none.
    std::string other_cluster;
    // A message that explains which of two clusters under the same service has to be given up, why, and how.
    std::string rivalry;
    std::size_t members = 0;  // The number of members in the Raft configuration, or 0 while there is no configuration.
  };
  struct Discovery {
    std::string method;  // The discovery method, such as "dns". It is empty if the member does not look for peers.
    std::string reason;  // Why this discovery method was chosen.
    std::string place;   // A description of where discovery looks for peers.
    std::size_t found = 0;
    // True if this member has just started or the discovery results have just changed, so that more peers may still
    // appear.
    bool is_settling = false;
    // True if discovery is expected to list every member. It is false if the operator adds members by hand. It is also
    // false for a peers file, which may list only the pods that started earlier.
    bool names_everybody = true;
    bool is_known = false;  // True once a discovery lookup has succeeded.
    // The time since the last successful lookup, or since the member's start if none has succeeded.
    std::int64_t stale_ms = 0;
    std::string last_error;  // The error of the latest lookup, or empty if that lookup succeeded.
    // What the operator should do about `last_error`. If it is empty, `doctor` gives general advice.
    std::string next_step;
    // One message for each Kubernetes API verb that the service account lacks, including how to fix it.
    std::vector<std::string> access_problems;
  };
  struct Disk {
    std::string path;
    std::string filesystem;
    bool is_volatile = false;  // True if the data directory is lost together with the container or the pod.
    // A warning that the data directory is on a file system that may lose synced data, such as a network or FUSE mount.
    // It is empty if there is no such risk.
    std::string sync_risk;
    // A warning that this member's disk has gone back to an older state and has lost log entries. It is empty if the
    // running process has detected no such loss.
    std::string returned;
    // A warning about running out of space on a copy-on-write file system, or empty if there is no such risk.
    std::string space_risk;
    std::string space_advice;
    std::string log_strategy;  // The I/O strategy with which the log is written, or empty if the log is not open.
    std::string log_reason;
    bool is_buffered = false;
    // The median latency of a durable write, as measured at startup, or 0 if it was not measured.
    std::int64_t write_us = 0;
  };
  struct Reactor {
    std::string name;
    std::string reason;
    bool is_second_choice = false;  // True if the member fell back to epoll although the operator did not ask for it.
    std::string next_step;          // What the operator can do to make io_uring usable on this machine.
  };
  // A summary of a member's data. It helps the operator to choose a side when the members' logs have forked.
  struct Holdings {
    std::uint64_t commit_index = 0;
    std::int64_t revision = 0;  // The current revision of the member's store, or 0 if the member has not reported it.
    std::uint64_t keys = 0;
  };
  struct Peer {
    std::string name;
    std::string address;
    MemberRole role = MemberRole::unreported;
    bool is_reachable = false;
    std::string reason;  // Why the peer is unreachable or not ready.
    // The peer's clock minus this member's clock, accurate to about 250 ms.
    std::optional<std::int64_t> clock_offset_ms;
    bool votes = true;
    // The peer's pod ordinal, if the peer belongs to the same StatefulSet as this member.
    std::optional<std::uint32_t> ordinal;
    bool is_scaled_in = false;  // True if the peer's ordinal is outside the StatefulSet's current range of replicas.
    // The time since the peer announced that it was shutting down. It is nullopt if the peer has been heard from since.
    std::optional<std::int64_t> stopped_ms;
    // How long the peer has been missing from the results of peer discovery. It is nullopt if the peer is listed, or if
    // discovery lists no members at all.
    std::optional<std::int64_t> absent_ms;
    base::Symptom symptom = base::Symptom::none;
    bool is_ready = true;
    std::uint64_t id = 0;
    // The first log index at which the peer's history differs from this member's, or 0 if the two have not forked.
    std::uint64_t fork_index = 0;
    Holdings holdings{};
  };
  // The state of etcd's default client port 2379, which etcd's users try first.
  struct EtcdPort {
    // The addresses at which this member listens on etcd's default client port 2379, or empty if there are none.
    std::string open_at;
    std::string reason;  // Why this member does not listen on etcd's default client port 2379.
  };
  struct Certificate {
    std::int64_t expires_unix_s = 0;  // The certificate's expiry time, or 0 if there is no certificate.
    std::string problem;    // Why newer certificate files could not be loaded, or empty if there is no such problem.
    std::string warning{};  // A warning about the certificates that are in use, or empty if there is none.
  };
  struct Security {
    PeerTls peer_tls = PeerTls::unreported;
    Certificate of_members;
    std::string without_tls;  // The members that have not yet presented their TLS credentials to this member.
    // The address of a peer with which authentication has recently failed, followed by the cause.
    std::string distrust;
    // After an operator has re-enabled plain text between members, the seconds left until the cluster may automatically
    // require TLS again.
    std::int64_t held_open_s = 0;
    bool has_auth = false;
    // True if the certificates of clients and members come from the same authority, and no option restricts which
    // certificates count as a member's.
    bool shares_authority = false;
  };
  struct Listener {
    std::string address;
    std::string admits;
    // True if the listener requires a certificate from TLS clients but also serves plain text, which needs none.
    bool bypasses_certificates = false;
  };
  struct Clients {
    // True if the memory budget for client connections is nearly used up. The clients that use the most memory are then
    // refused, or soon will be.
    bool is_crowded = false;
    std::string largest;  // A description of the client that holds the most memory, and of what it holds it for.
    // The last client that was cut off to free memory, usually because it had stopped reading. It is empty if none was
    // cut off recently.
    std::string evicted;
    // The reason why the client in `evicted` was disconnected. True means that the store's key index needed the
    // client's memory. False means that the client had stopped reading its responses.
    bool was_dismissed = false;
  };
  struct Quotas {
    std::size_t near = 0;  // The number of prefix quotas that are at least 80 % used.
    // The number of prefix quotas that are used up and refuse writes. They are also counted in `near`.
    std::size_t reached = 0;
  };
  struct CatchUp {
    // The members to which this leader has to send one snapshot after another, because they cannot catch up with the
    // log.
    std::vector<std::string> outrun_members;
    bool is_outrun = false;  // True if this member has installed several snapshots and has still not caught up.
  };
  struct Config {
    std::string path;     // The path of the options file, or empty if there is none.
    std::string problem;  // Why the next start would fail with the current options file, or empty if the file is valid.
    // The options whose value in the file differs from the value in effect, and that need a restart to change.
    std::vector<std::string> waiting_for_restart;
  };
  struct Damage {
    repair::Report own;
    std::vector<repair::MemberReport> others;
    std::uint64_t scrub_interval_ms = 0;  // The configured interval between scrubs, or 0 if it is unknown.
    bool is_scrub_off = false;
  };
  std::string name;
  std::string address;
  MemberRole role = MemberRole::unreported;
  // The StatefulSet that this member's pod belongs to, as derived from the member's name. It is empty if the name has
  // no ordinal.
  std::string stateful_set;
  std::optional<std::uint32_t> ordinal;
  HealthInput health;
  base::Symptom symptom = base::Symptom::none;
  Bootstrap bootstrap;
  Discovery discovery;
  Disk disk;
  Damage damage;
  Reactor reactor;
  Config config;
  Clients clients;
  Quotas quotas;
  CatchUp catch_up;
  StandbyReport standby;
  History history;
  EtcdPort etcd_port;
  Certificate certificate;  // The certificate that this member presents to clients.
  Security security;
  std::vector<Listener> listeners;
  Holdings holdings;
  // The latest time at which a continuous backup was verified, as reported to any member. It is 0 if no member has had
  // such a report.
  std::int64_t backup_verified_unix_s = 0;
  std::int64_t unix_s = 0;  // The current time.
  std::vector<Peer> peers;  // The other members of the Raft configuration.
  // The zone and machine of each voter in the Raft configuration, including this member.
  std::vector<VoterPlace> voters;
  // The number of members that the `doctor` request expects, or 0 if any number is fine.
  std::uint64_t members_wanted = 0;
  std::uint64_t max_voters = 7;  // The option max_voters. Members beyond this number have no vote.
};

enum class Severity : std::uint8_t { ok, warning, problem };
[[nodiscard]] std::string_view describe(Severity severity);

struct Finding {
  Severity severity = Severity::ok;
  std::string about;  // The topic of the finding in one word, such as "bootstrap", "discovery" or "disk".
  std::string text;
  std::string next_step;  // What the operator should do, or empty if there is nothing to do.
  bool can_wait = false;  // True if the finding is not urgent, because the service keeps working without a fix.
};

// Returns the findings in the order in which the operator should deal with them: problems that stop the service now,
// warnings of what will stop it, warnings that can wait, and finally what is fine. The result is never empty.
[[nodiscard]] std::vector<Finding> diagnose(const DoctorInput& input);

struct Diagnosis {
  std::string name;
  std::string address;
  bool ready = false;
  std::vector<Finding> findings;
};
class Fields;
void fields(Fields& io, Diagnosis& diagnosis);
// Encodes the findings as a Diagnosis in JSON, followed by a newline.
[[nodiscard]] std::string encode_doctor(const DoctorInput& input, std::span<const Finding> findings);

}  // namespace whitewater::status
