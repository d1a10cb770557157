// This header defines the messages that members exchange before a cluster exists (docs/decisions/0005), and their
// codec. They are the payload of the network layer's bootstrap frames, and every request has one reply. HELLO queries a
// peer's state. PREPARE, COMMIT and ABORT implement the two-phase commit of the initial members. Decoding arbitrary
// bytes never crashes and never allocates more than the size of the input.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "core/types.hpp"
#include "founding/founders.hpp"
#include "rpc/kinds.hpp"

namespace whitewater::founding {

inline constexpr std::uint8_t bootstrap_protocol_version = rpc::message_format;
inline constexpr std::size_t bootstrap_message_bytes_max = 64UL << 10;
inline constexpr std::size_t reason_bytes_max = 512;

enum class MemberState : std::uint8_t {
  fresh = 0,     // The member has an empty disk and has not agreed to bootstrap any cluster.
  prepared = 1,  // The member has promised to bootstrap with one set of initial members, and may commit only that set.
  member = 2,    // The member belongs to a cluster and never bootstraps again.
  removed = 3,   // The member was removed from its cluster.
};

// The facts that a member reports about its cluster when peers poll each other with HELLO. If discovery finds members
// of two separate clusters, for example behind one Kubernetes Service, these facts decide which cluster keeps serving
// clients.
struct ClusterFacts {
  // False if the sender runs an earlier version that does not send ClusterFacts. The other fields are then meaningless.
  bool is_stated = false;
  bool has_data = false;  // True if a key has ever been written to the cluster.
  // The Unix time in seconds at which the cluster was bootstrapped. It is 0 if an earlier version bootstrapped the
  // cluster, which then counts as older than any cluster with a time.
  std::uint32_t founded_at = 0;
  // True if the cluster was created from an abandoned cluster's data, by a restore or by force-new-cluster.
  bool is_rebuilt = false;
  // True if the sender has discovered a second cluster among its peers, and its own cluster must stop serving clients
  // in favour of that one.
  bool is_outranked = false;
  bool has_leader = false;  // True if the sender currently knows a leader.
  // True if the sender is the only member of its cluster, and the cluster was not created by force-new-cluster.
  bool is_lone = false;
  // The bit width of the cluster's revision, as a rough measure of the number of writes. Zero means unknown.
  std::uint8_t revision_bits = 0;
  bool operator==(const ClusterFacts&) const = default;
};

// The state that a process reports about itself in a HELLO request and in every reply to HELLO.
struct PeerInfo {
  std::string name;
  base::NodeId node_id;
  base::Incarnation incarnation;
  base::ClusterId cluster_id;  // The id of the sender's cluster, or zero if it belongs to none.
  MemberState state = MemberState::fresh;
  std::uint32_t expect = 0;  // The number of initial members that the sender expects, or 0 if none is configured.
  std::string token;
  // The hash of the initial members that the sender has agreed to bootstrap a cluster with, or has bootstrapped its
  // cluster with. It is 0 if neither applies.
  std::uint64_t set_hash = 0;
  // The member_hash() of the initial members that the sender would bootstrap with, so that peers can check that they
  // agree (bootstrap rules 7 and 9). It is 0 if the sender has not chosen them yet. It is also 0 if they are simply
  // NAME-0 to NAME-(expect-1), which needs no check.
  std::uint64_t observed_hash = 0;
  base::Term term;  // The sender's Raft term, if it belongs to a cluster. It is only shown to operators.
  base::Index commit;
  std::string advertise;  // The sender's advertised "host:port".
  // The members of the sender's cluster. The list is empty if the sender does not know them.
  std::vector<core::Member> members;
  ClusterFacts cluster;  // Facts about the sender's cluster. They are sent only if `state` is `member`.
  bool operator==(const PeerInfo&) const = default;
};

struct Hello {
  PeerInfo sender;
  bool operator==(const Hello&) const = default;
};
struct Prepare {
  base::NodeId sender;
  base::NodeId receiver;
  FounderSet set;
  bool operator==(const Prepare&) const = default;
};
struct Commit {
  base::NodeId sender;
  base::NodeId receiver;
  std::uint64_t set_hash = 0;
  base::ClusterId cluster_id;
  bool operator==(const Commit&) const = default;
};
// An Abort releases the receiver from its promise to a set of initial members. Only the coordinator that prepared the
// set may send it, and only if it has not committed the set.
struct Abort {
  base::NodeId sender;
  base::NodeId receiver;
  std::uint64_t set_hash = 0;
  std::uint64_t attempt = 0;
  bool operator==(const Abort&) const = default;
};
// A member sends Goodbye when it is about to stop, and includes the other members that it knows to have stopped
// (docs/decisions/0009). The reply is an Ack. If the receiver is the leader, the Ack says whether the sender may stop
// now.
struct Goodbye {
  base::NodeId sender;
  // The members that have stopped or are stopping, with the sender first. There are at most configuration_members_max.
  std::vector<core::Departure> departures;
  bool operator==(const Goodbye&) const = default;
};
using BootstrapRequest = std::variant<Hello, Prepare, Commit, Abort, Goodbye>;

struct HelloReply {
  PeerInfo info;
  bool operator==(const HelloReply&) const = default;
};
// The reply to PREPARE, COMMIT and ABORT. A member sets `accepted` only after the requested change of state is durable.
struct Ack {
  base::NodeId node_id;  // The id of the member that replies.
  bool accepted = false;
  MemberState state = MemberState::fresh;
  std::uint64_t set_hash = 0;
  base::ClusterId cluster_id;
  std::string reason;  // A sentence that explains the refusal, if `accepted` is false.
  bool operator==(const Ack&) const = default;
};
using BootstrapReply = std::variant<HelloReply, Ack>;

[[nodiscard]] std::string encode(const BootstrapRequest& request);
[[nodiscard]] std::string encode(const BootstrapReply& reply);
// Both decoders fail with `malformed`, `limit_exceeded` or `unsupported_version`.
[[nodiscard]] base::Result<BootstrapRequest> decode_bootstrap_request(std::string_view bytes);
[[nodiscard]] base::Result<BootstrapReply> decode_bootstrap_reply(std::string_view bytes);

[[nodiscard]] std::string_view describe(MemberState state);
[[nodiscard]] std::string describe(const PeerInfo& info);

}  // namespace whitewater::founding
