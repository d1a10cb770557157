// Facts: what there is to know about this member at one moment, as one plain value that facts_of() fills. What the
// member says of itself is a pure function of it: the probes' input, its row in the table of members, its metrics, and
// what it tells the other members of their cluster.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "founding/bootstrap.hpp"
#include "kv/store.hpp"
#include "log/raft_log.hpp"
#include "net/http/server.hpp"
#include "net/listener.hpp"
#include "net/peer/peer_acceptor.hpp"
#include "repair/report.hpp"
#include "replica/member_fsm.hpp"
#include "runtime/snapshots.hpp"
#include "status/health.hpp"
#include "status/history.hpp"
#include "status/member_table.hpp"
#include "status/server_metrics.hpp"

namespace whitewater::server {

struct Facts {
  // Of the options and the disk.
  std::string name;
  base::NodeId node;
  std::string address;
  std::string zone;
  std::string node_name;
  std::string preferred_leader_zone;
  std::string_view version;
  std::string_view reactor;
  status::PeerTls peer_tls = status::PeerTls::unreported;
  base::Duration disk_stall_limit{0};
  std::uint64_t quota_bytes = 0;   // of the store; 0: none is set
  bool is_data_volatile = false;   // the data directory is gone with the pod
  bool is_config_invalid = false;  // the next start would fail with the options file

  std::int64_t unix_ms = 0;
  status::StartupPhase phase = status::StartupPhase::reading_metadata;
  status::ServingState serving;
  bool is_draining = false;
  std::string overload;      // status::HealthInput
  std::string staleness;     // the same
  std::string foreign_data;  // why this member does not begin: its data belongs elsewhere
  founding::BootstrapStatus bootstrap;
  std::string discovery_error;  // of the newest question
  base::Duration discovery_age{0};
  repair::Report damage;
  bool awaits_initial_check = false;
  bool is_log_open = true;  // false: it is damaged, or the vote is lost; `log` is zero
  log::LogStats log;
  runtime::SnapshotCounters snapshots;
  std::size_t outrun_members = 0;  // see runtime::SnapshotSender
  net::HttpServerCounters http;
  net::ListenerCounters listener;
  net::PeerAcceptorCounters acceptor;
  std::uint64_t messages_dropped = 0;  // to other members

  // Once this member belongs to a cluster.
  struct Replica {
    core::Configuration configuration;            // in force
    core::Configuration committed_configuration;  // that others may be told of
    core::Role role = core::Role::follower;
    core::NodeId leader;
    core::Term term;
    core::Index committed;
    core::Index known_committed;  // as the leader has told
    core::Index applied;
    bool holds_entries = false;
    std::set<core::NodeId> connected;  // members that a connection leads to
    // A silent member that the leader is going to remove, and when.
    std::vector<status::FutureRemoval> removals;
    bool waits_for_vote = true;  // false: a learner that is meant to stay one
    base::Duration applied_lag{0};
    base::Duration event_loop_gap{0};
    bool is_volume_full = false;
    bool is_quota_used_up = false;
    std::uint64_t index_bytes = 0;
    std::uint64_t index_bytes_max = UINT64_MAX;
    std::uint64_t index_bytes_of_clients = 0;  // of its share, which connections keep
    std::string member_with_full_index;        // another one
    base::Duration uncompacted_time{0};        // since the last compaction, or since this member began
    bool compacts_automatically = false;
    std::optional<kv::BackendFailure> failure;  // unless it is damage, it ends this process with its next write
    kv::Revision revision = 0;
    kv::Revision compact_revision = 0;
    kv::StoreCounters store;
    replica::MemberCounters counters;
    base::Symptom symptom = base::Symptom::none;
    std::uint64_t stalls = 0;
    std::uint64_t proposals_pending = 0;
    std::uint64_t proposals_failed = 0;
  };
  std::optional<Replica> replica;
};

// What the process uses. To read it takes a walk through /proc and a question to the store.
struct Usage {
  double start_time_seconds = 0;
  double cpu_seconds = 0;
  std::uint64_t resident_bytes = 0;
  std::uint64_t virtual_bytes = 0;
  std::uint64_t open_fds = 0;
  std::uint64_t max_fds = 0;
  std::int64_t volume_bytes = 0;
  std::int64_t volume_free_bytes = 0;
  kv::StoreSize store;  // of a member of a cluster
};

[[nodiscard]] status::HealthInput health_of(const Facts& facts);
// Why this member is not ready, in words; empty: it is.
[[nodiscard]] std::string unreadiness_of(const Facts& facts);
[[nodiscard]] status::MemberRow row_of(const Facts& facts);
[[nodiscard]] status::History history_of(const Facts::Replica& replica, const kv::StoreSize& size);
[[nodiscard]] status::ServerSnapshot metrics_of(const Facts& facts, const Usage& usage);
// Of a member of a cluster.
[[nodiscard]] founding::ClusterView cluster_view_of(const Facts& facts);

}  // namespace whitewater::server
