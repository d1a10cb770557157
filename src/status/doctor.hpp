// What `whitewater doctor` says about a member: facts in, findings out, each with a next step where there is one (GET
// /whitewater/doctor). The health checks (health.hpp) decide whether a member is ready; each check that fails is a
// problem here, so a member that is not ready always has one. The other findings explain a problem, or warn of a later
// one. Filled by the server; pure, any thread.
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

// A write of the log that takes this long at the median makes every request at least as slow.
inline constexpr std::int64_t slow_write_us_min = 10'000;
// Nothing in Raft needs a common clock. Certificates, tokens and people who compare log lines do.
inline constexpr std::int64_t clock_offset_ms_max = 1'000;

// `whitewater backup` reports several times a minute. After this long without a report, the backup counts as stalled.
inline constexpr std::int64_t backup_silence_s_max = 120;

// Below, an operator is told that a certificate expires.
inline constexpr std::int64_t certificate_days_min = 21;

struct DoctorInput {
  struct Bootstrap {
    std::uint64_t expect = 0;   // founders that were stated; 0: none
    bool is_refused = false;    // it needs a person's decision; the reason is health.phase_text
    std::string next_step;      // what to do about health.phase_text; empty: the general advice
    bool is_removed = false;    // this member was removed from its cluster
    bool is_inferred = false;   // it founds, or founded in this run, with as many founders as it saw
    bool is_foreign = false;    // it waits, because its data belongs to another namespace; health.phase_text says why
    std::string other_cluster;  // another cluster that answers under this service; empty: none
    std::string rivalry;        // which of the two has to go, why, and how
    std::size_t members = 0;    // of the configuration; 0 while there is none
  };
  struct Discovery {
    std::string method;  // "dns", ...; empty: it looks for no peers
    std::string reason;  // why this one
    std::string place;   // where it looks
    std::size_t found = 0;
    bool is_settling = false;                  // this member or the answers have just changed: more may come
    bool names_everybody = true;               // false: a source that may leave out members by design (a peers file)
    bool is_known = false;                     // there was a good answer
    std::int64_t stale_ms = 0;                 // since the last good answer; since the start when there was none
    std::string last_error;                    // of the newest attempt; empty: it was good
    std::string next_step;                     // what to do about that error; empty: the general advice
    std::vector<std::string> access_problems;  // verbs that the service account lacks, each with its next step
  };
  struct Disk {
    std::string path;
    std::string filesystem;
    bool is_volatile = false;  // gone with the container or the pod
    std::string sync_risk;     // why synced data may be lost: another program or a server keeps it; empty: no such risk
    std::string returned;      // what happened when this run found its disk to be an older copy; empty: it did not
    std::string space_risk;    // of a copy-on-write file system; empty: none
    std::string space_advice;
    std::string log_strategy;  // empty: the log is not open
    std::string log_reason;
    bool is_buffered = false;
    std::int64_t write_us = 0;  // median of the start-up probe; 0: not measured
  };
  struct Reactor {
    std::string name;
    std::string reason;
    bool is_second_choice = false;  // epoll, although the operator did not ask for it
    std::string next_step;          // what makes io_uring usable here
  };
  // What a member's store holds, for the choice between two histories.
  struct Holdings {
    std::uint64_t commit_index = 0;
    std::int64_t revision = 0;  // 0: the member has not told it
    std::uint64_t keys = 0;
  };
  struct Peer {
    std::string name;
    std::string address;
    MemberRole role = MemberRole::unreported;
    bool is_reachable = false;
    std::string reason;                           // why not reachable, or not ready
    std::optional<std::int64_t> clock_offset_ms;  // its clock minus this one's, to about 250 ms
    bool votes = true;
    std::optional<std::uint32_t> ordinal;    // of the own StatefulSet
    bool is_scaled_in = false;               // the StatefulSet has no place for it
    std::optional<std::int64_t> stopped_ms;  // since it said good-bye; nothing when it was heard again
    std::optional<std::int64_t> absent_ms;   // since discovery, which still names others, no longer names it
    base::Symptom symptom = base::Symptom::none;
    bool is_ready = true;
    std::uint64_t id = 0;
    std::uint64_t fork_index = 0;  // from this entry on it holds another history than this member; 0: it does not
    Holdings holdings{};
  };
  // Where etcd's users look first.
  struct EtcdPort {
    std::string open_at;  // addresses; empty: it is not open
    std::string reason;   // why not
  };
  struct Certificate {
    std::int64_t expires_unix_s = 0;  // 0: there is none
    std::string problem;              // why newer files are not in force
    std::string warning{};            // a warning about the certificates in use
  };
  struct Security {
    PeerTls peer_tls = PeerTls::unreported;
    Certificate of_members;
    std::string without_tls;       // members that have not shown their credentials to this one
    std::string distrust;          // the peer that a dial has failed at a moment ago, and why
    std::int64_t held_open_s = 0;  // how long the cluster does not close by itself
    bool has_auth = false;
    bool shares_authority = false;  // of clients and members, and no option names the members' certificates
  };
  struct Listener {
    std::string address;
    std::string admits;
    bool bypasses_certificates = false;  // clients with TLS need one, and plain text is served too
  };
  struct Clients {
    bool is_crowded = false;     // large clients are refused, or will be soon
    std::string largest;         // the client that holds most, and what for
    std::string evicted;         // the last client that was cut off for standing still; empty: none lately
    bool was_dismissed = false;  // not for that, but because the index needed its memory
  };
  struct Quotas {
    std::size_t near = 0;     // of the limits by prefix, those that are used to 80 % or more
    std::size_t reached = 0;  // of these, those that refuse writes
  };
  struct CatchUp {
    std::vector<std::string> outrun_members;  // to which this leader has to send one snapshot after another
    bool is_outrun = false;                   // this member has installed several snapshots, and has not caught up yet
  };
  struct Config {
    std::string path;     // of the options file; empty: there is none
    std::string problem;  // why the next start would fail with it
    // options to which the file gives another value than the one in force
    std::vector<std::string> waiting_for_restart;
  };
  struct Damage {
    repair::Report own;
    std::vector<repair::MemberReport> others;
    std::uint64_t scrub_interval_ms = 0;  // 0: not known
    bool is_scrub_off = false;
  };
  std::string name;
  std::string address;
  MemberRole role = MemberRole::unreported;
  std::string stateful_set;  // that this member's pod is of, by its name; empty: its name has no ordinal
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
  Certificate certificate;  // that clients see
  Security security;
  std::vector<Listener> listeners;
  Holdings holdings;
  std::int64_t backup_verified_unix_s = 0;  // the newest that any member was told; 0: none was
  std::int64_t unix_s = 0;                  // now
  std::vector<Peer> peers;                  // the other members of the configuration
  std::vector<VoterPlace> voters;           // of the configuration, this member included
  std::uint64_t members_wanted = 0;  // how many members there should be, as the request states; 0: any number is fine
  std::uint64_t max_voters = 7;      // of the options: further members have no vote
};

enum class Severity : std::uint8_t { ok, warning, problem };
[[nodiscard]] std::string_view describe(Severity severity);

struct Finding {
  Severity severity = Severity::ok;
  std::string about;  // one word: "bootstrap", "discovery", "disk", ...
  std::string text;
  std::string next_step;  // empty: there is nothing to do
  bool can_wait = false;  // the service goes on as it is
};

// In the order in which they should be dealt with: what stops the service now, what will stop it, what can wait,
// what is well. Never empty.
[[nodiscard]] std::vector<Finding> diagnose(const DoctorInput& input);

struct Diagnosis {
  std::string name;
  std::string address;
  bool ready = false;
  std::vector<Finding> findings;
};
class Fields;
void fields(Fields& io, Diagnosis& diagnosis);
// A Diagnosis and a newline.
[[nodiscard]] std::string encode_doctor(const DoctorInput& input, std::span<const Finding> findings);

}  // namespace whitewater::status
