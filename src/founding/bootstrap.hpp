// This header defines the plain data types of the bootstrap: a member's durable state, its startup options, and the
// actions and status that the two state machines produce (founding/founding_fsm.hpp, cluster/roll_call_fsm.hpp).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"
#include "core/types.hpp"
#include "discovery/candidate.hpp"
#include "founding/bootstrap_messages.hpp"
#include "founding/founders.hpp"

namespace whitewater::founding {

// The bootstrap state that must survive a crash. `state`, `cluster_id` and `set_hash` mirror the meta record on disk.
// If a member's log is empty but `founders` is not, the member crashed between committing the bootstrap and writing log
// entry 1. It must then write that entry (see founding_entry) before anything else.
struct BootstrapMeta {
  MemberState state = MemberState::fresh;
  base::ClusterId cluster_id;  // The id of the member's cluster. It is zero unless the state is `member` or `removed`.
  // The hash of the cluster's initial members. It is set in the PREPARE phase of the bootstrap's two-phase commit, and
  // is zero before that and on a member that joined later.
  std::uint64_t set_hash = 0;
  // The cluster's initial members as encode(FounderSet), at most founder_set_bytes_max long. They are stored in the
  // PREPARE phase of the bootstrap's two-phase commit. The string is empty before that, and on a member that joined
  // later.
  std::string founders;
  // The time at which the member's cluster was bootstrapped, in the format of ClusterFacts::founded_at.
  std::uint32_t founded_at = 0;
  // True if the cluster was created from an earlier cluster's data (see ClusterFacts::is_rebuilt).
  bool is_rebuilt = false;
  bool is_restored = false;  // True if this member bootstrapped the cluster with data restored from a backup.
  bool operator==(const BootstrapMeta&) const = default;
};
// Returns the first log entry (term 1, index 1) of an initial member. It has the same bytes on all initial members.
// Returns nullopt if this member did not bootstrap the cluster, or if `meta.founders` cannot be decoded.
[[nodiscard]] std::optional<core::Entry> founding_entry(const BootstrapMeta& meta);

struct BootstrapOptions {
  std::string name;  // The member's name, such as "whitewater-0" or the machine's host name.
  base::NodeId node_id;
  base::Incarnation incarnation;
  // The member's advertised "host:port", which goes into the Raft configuration of every initial member.
  std::string advertise;
  // The number of initial members, from 1 to founders_max. If it is 0, the number is inferred from the members that
  // answer (bootstrap rule 7).
  std::uint32_t expect = 0;
  // The ordinal in the name of the first initial member, if the operator has configured it.
  std::optional<std::uint32_t> first;
  bool single = false;  // True if the operator has confirmed that `expect` = 1, a cluster of one member, is intended.
  // True if the operator says that the cluster already exists, so this member must not bootstrap one.
  bool join_only = false;
  bool is_pod = false;  // True if this member runs in a Kubernetes pod. This only affects the advice to the operator.
  std::string token;    // The bootstrap token, which is the same on all members of one deployment (Helm release).
  // The hash that identifies the restored data on this member (bootstrap rule 10). It is empty if the member holds no
  // restored data.
  std::string origin;
  bool awaits_restore = false;  // True if this member must not bootstrap a cluster unless it holds restored data.
  // Before the bootstrap, two rounds of HELLO requests at least this far apart must show the same set of members.
  base::Duration settle = base::seconds(1);
  // If the number of initial members is not configured, the same peers must answer for this long before the bootstrap,
  // instead of for `settle`. They must also be the same in inferred_rounds_min rounds of HELLO requests.
  base::Duration infer_settle = base::seconds(10);
  // The initial delay between rounds of HELLO requests. It doubles up to `poll_max` while nothing changes.
  base::Duration poll_min = base::milliseconds(250);
  base::Duration poll_max = base::seconds(2);
  // The time after which a request to a peer counts as failed if it has no reply.
  base::Duration exchange_timeout = base::seconds(2);
  // How long an existing cluster must be silent before a member that is waiting to join it assumes that the cluster no
  // longer exists.
  base::Duration orphan_after = base::seconds(30);
  // How long a member waits to learn its StatefulSet's replica count before it bootstraps a cluster of one. It is 0 if
  // the member has no way to learn the count.
  base::Duration replicas_wait{0};
  std::uint64_t unix_seconds = 0;  // The Unix time at which the state machine is constructed, or 0 if it is unknown.
};
// Returns an empty string if the options are valid, and otherwise a message that says what is wrong.
[[nodiscard]] std::string refusal_of(const BootstrapOptions& options);

// If the number of initial members is not configured (bootstrap rule 7), a bootstrap needs at least
// inferred_founders_min members. They must be the same in inferred_rounds_min consecutive rounds of HELLO requests.
inline constexpr std::size_t inferred_founders_min = 3;
inline constexpr std::uint32_t inferred_rounds_min = 3;

// This member's view of its running cluster. The view determines what the member reports in HELLO and which peers it
// keeps polling. `commit` and `members` describe the committed configuration, because an uncommitted change can still
// be lost.
struct ClusterView {
  base::Term term;
  base::Index commit;
  std::vector<core::Member> members;
  bool is_in_configuration = false;  // True if this member is listed in `members`.
  bool has_silent_members = false;   // True if some other member in `members` is not connected.
  bool is_without_leader = false;    // True if this member knows of no leader.
  // True if this member's log is not empty. `commit` cannot show that, because after a restart it is 0 until a leader
  // has sent it.
  bool holds_entries = false;
  bool has_data = false;       // True if a key has ever been written to this member's store.
  std::uint64_t revision = 0;  // The revision of this member's store, or 0 if it is unknown.
};

// This action tells the owner to send `request` to `address`. The owner passes the reply to on_reply(), or reports a
// failure to on_exchange_failed(), with the same `id`.
struct SendExchange {
  std::uint64_t id = 0;
  base::HostPort address;
  BootstrapRequest request;
};
// This action tells the owner to make `meta` durable and then call on_persisted(id). At most one Persist is in progress
// at a time.
struct Persist {
  std::uint64_t id = 0;
  BootstrapMeta meta;
};
// This action tells the owner to send `reply` in response to the incoming request with this `id`.
struct SendReply {
  std::uint64_t id = 0;
  BootstrapReply reply;
};
// This action reports that this member has bootstrapped a new cluster and that its BootstrapMeta is durable. The owner
// writes log entry 1 and then starts Raft.
struct Found {
  base::ClusterId cluster_id;
  core::Configuration configuration;
};
// This action reports that this member joins an existing cluster and that its BootstrapMeta is durable. The owner
// starts Raft with an empty configuration and waits for the leader to add this member.
struct Join {
  base::ClusterId cluster_id;
  // The cluster's members, as reported by the peer that answered. The list may be empty.
  std::vector<core::Member> members;
};
// This action reports that the bootstrap is blocked for a new reason that requires an operator. The state machine keeps
// polling, and continues by itself once that is safe.
struct Refuse {
  std::string reason;
};
// This action reports that a peer has sent or answered a HELLO, before or after the bootstrap. The membership code uses
// it to add new members and to learn addresses.
struct PeerSeen {
  PeerInfo info;
};
// This action reports that this member was waiting to be added to a cluster, and that the cluster has disappeared. The
// caller must restart the bootstrap with a new node id. The action is emitted only once.
struct Orphaned {
  base::ClusterId cluster_id;
};
using BootstrapAction = std::variant<SendExchange, Persist, SendReply, Found, Join, Refuse, PeerSeen, Orphaned>;

enum class BootstrapPhase : std::uint8_t {
  looking,    // The member waits for peers to be discovered and to answer.
  settling,   // All initial members agree, and the member waits for another round of HELLO requests to confirm that.
  preparing,  // The member has promised a set of initial members, which is not yet committed.
  refused,    // The bootstrap is blocked until an operator acts.
  founded,
  joined,  // The member has joined a cluster that others bootstrapped, and waits for that cluster to add it.
};
struct BootstrapStatus {
  BootstrapPhase phase = BootstrapPhase::looking;
  std::string reason;  // A sentence that explains the phase. The readiness check, `doctor` and the log show it.
  // Advice for the operator on how to resolve the situation that `reason` describes. If `next_step` is empty,
  // `whitewater doctor` prints general advice instead.
  std::string next_step;
  base::ClusterId cluster_id;  // The id of this member's cluster, in the phases `founded` and `joined`.
  // True if this process is bootstrapping, or has bootstrapped, without a configured number of initial members.
  bool is_inferred = false;
  // The id of a second cluster that answers under the same service, or zero. It is set only in the phases `founded` and
  // `joined`.
  base::ClusterId other_cluster;
  // True if `other_cluster` takes precedence over this member's cluster, which therefore refuses clients (bootstrap
  // rule 8).
  bool is_outranked = false;
  // True if `is_outranked` is set and this member can leave its cluster without breaking a quorum. That is so if it is
  // the only member, or if only `other_cluster` has a leader. If this member has never stored data, it should then
  // start over and join `other_cluster`.
  bool is_stray = false;
};

// The queue of actions that FoundingFsm and RollCallFsm share. The ids of requests and writes are unique across both
// state machines.
struct BootstrapOutbox {
  std::uint64_t next_id = 1;
  std::vector<BootstrapAction> actions;
};

[[nodiscard]] std::string_view describe(BootstrapPhase phase);
[[nodiscard]] std::string describe(const BootstrapStatus& status);

}  // namespace whitewater::founding
