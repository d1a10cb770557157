// The values of the bootstrap: what a member keeps on disk, what it is told at its start, what the two machines want
// done (founding/founding_fsm.hpp, cluster/roll_call_fsm.hpp) and what they say of themselves. Plain data.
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

// What must survive a crash. `state`, `cluster_id` and `set_hash` are those of the meta record; `founders` is
// encode(FounderSet), kept from PREPARE on, at most founder_set_bytes_max. A member whose log is empty and whose
// `founders` is not has to write entry 1 (founding_entry) before anything else: it crashed between the decision and the
// entry.
struct BootstrapMeta {
  MemberState state = MemberState::fresh;
  base::ClusterId cluster_id;  // zero unless member or removed
  std::uint64_t set_hash = 0;  // zero unless prepared, or a member that founded
  std::string founders;        // empty unless prepared, or a member that founded
  // Of a member: when its cluster was founded, as ClusterFacts::founded_at.
  std::uint32_t founded_at = 0;
  bool is_rebuilt = false;   // as ClusterFacts::is_rebuilt
  bool is_restored = false;  // this member founded it with restored data
  bool operator==(const BootstrapMeta&) const = default;
};
// Entry 1 of a founder's log (term 1, index 1), the same bytes on each; nothing for any other member, or when
// `founders` does not decode.
[[nodiscard]] std::optional<core::Entry> founding_entry(const BootstrapMeta& meta);

struct BootstrapOptions {
  std::string name;  // "whitewater-0", or what the machine is called
  base::NodeId node_id;
  base::Incarnation incarnation;
  std::string advertise;                     // "host:port", as in every founder's configuration
  std::uint32_t expect = 0;                  // founders, 1..founders_max; 0 = not stated: they are inferred (rule 7)
  std::optional<std::uint32_t> first;        // ordinal of the first founder, where it is stated
  bool single = false;                       // the operator's word that expect = 1 is meant
  bool join_only = false;                    // the operator says that the cluster exists
  bool is_pod = false;                       // Kubernetes runs this member: for advice
  std::string token;                         // per release; equal on all members
  std::string origin;                        // of the restored data that this member holds (rule 10); empty: none
  bool awaits_restore = false;               // founds nothing without such data
  base::Duration settle = base::seconds(1);  // the same set in two rounds this far apart
  base::Duration infer_settle = base::seconds(10);    // the same without a count, over inferred_rounds_min rounds
  base::Duration poll_min = base::milliseconds(250);  // between rounds, doubling while nothing changes
  base::Duration poll_max = base::seconds(2);
  base::Duration exchange_timeout = base::seconds(2);  // an exchange without an answer counts as failed
  base::Duration orphan_after = base::seconds(30);     // silence of the cluster that is waited for
  // How long a single founder waits to learn how many members its StatefulSet wants; 0: it has no way to learn it.
  base::Duration replicas_wait{0};
  std::uint64_t unix_seconds = 0;  // the time of day when the FSM is made; 0: not known
};
// Empty text when the options can be used, otherwise what to change.
[[nodiscard]] std::string refusal_of(const BootstrapOptions& options);

// Without a count (rule 7) a set needs at least this many founders, and has to be the same in this many rounds.
inline constexpr std::size_t inferred_founders_min = 3;
inline constexpr std::uint32_t inferred_rounds_min = 3;

// A formed cluster as this member knows it: decides what it says in HELLO and which peers it goes on asking. `commit`
// and `members` are those of the committed configuration, because an uncommitted change can still be lost.
struct ClusterView {
  base::Term term;
  base::Index commit;
  std::vector<core::Member> members;
  bool is_in_configuration = false;  // this member is one of them
  bool has_silent_members = false;   // another one of them is not connected
  bool is_without_leader = false;    // as far as this member knows
  bool holds_entries = false;        // in its log; after a restart `commit` is 0 until a leader has told it
  bool has_data = false;             // a key was ever written to its store
  std::uint64_t revision = 0;        // of its store; 0: not known
};

// Ask `address` and hand the answer to on_reply, or its absence to on_exchange_failed, with the same id.
struct SendExchange {
  std::uint64_t id = 0;
  base::HostPort address;
  BootstrapRequest request;
};
// Make `meta` durable, then call on_persisted(id). At most one is under way.
struct Persist {
  std::uint64_t id = 0;
  BootstrapMeta meta;
};
// Answer the request that came in under this id.
struct SendReply {
  std::uint64_t id = 0;
  BootstrapReply reply;
};
// This member founds: its meta is durable; write entry 1, then start Raft.
struct Found {
  base::ClusterId cluster_id;
  core::Configuration configuration;
};
// There is a cluster: its meta is durable; start Raft with an empty configuration and wait to be added.
struct Join {
  base::ClusterId cluster_id;
  std::vector<core::Member> members;  // as the member that answered knows them; may be empty
};
// The reason changed to one that needs a person. Bootstrap keeps watching, and goes on by itself once that is safe.
struct Refuse {
  std::string reason;
};
// A peer said HELLO or answered one, before there is a cluster or after: the membership adds joiners and learns
// addresses from it.
struct PeerSeen {
  PeerInfo info;
};
// The cluster that this member joined is gone before it added this member: begin anew, as another node. Comes once.
struct Orphaned {
  base::ClusterId cluster_id;
};
using BootstrapAction = std::variant<SendExchange, Persist, SendReply, Found, Join, Refuse, PeerSeen, Orphaned>;

enum class BootstrapPhase : std::uint8_t {
  looking,    // waiting for peers to be found and to answer
  settling,   // all agree; waiting for a second identical round
  preparing,  // a set is promised and not yet committed
  refused,    // needs a person
  founded,
  joined,  // belongs to a cluster that others founded; waits to be added by it
};
struct BootstrapStatus {
  BootstrapPhase phase = BootstrapPhase::looking;
  std::string reason;             // a sentence for readiness, doctor and the log
  std::string next_step;          // the way out where the reason has one of its own; empty: doctor's general advice
  base::ClusterId cluster_id;     // of founded and joined
  bool is_inferred = false;       // this run founds, or has founded, without a stated number of founders
  base::ClusterId other_cluster;  // of founded and joined: another one that answers under this service, else zero
  bool is_outranked = false;      // the other cluster stays; this member's has to go, and takes no clients (rule 8)
  // The cluster is outranked, and no majority of other members counts on this one. If this member has never stored
  // anything, it should begin anew and join the cluster that stays.
  bool is_stray = false;
};

// The actions of both state machines. The ids of exchanges, writes and requests are unique among both.
struct BootstrapOutbox {
  std::uint64_t next_id = 1;
  std::vector<BootstrapAction> actions;
};

[[nodiscard]] std::string_view describe(BootstrapPhase phase);
[[nodiscard]] std::string describe(const BootstrapStatus& status);

}  // namespace whitewater::founding
