// This file has the decision logic for both sides of the handshake that starts every peer connection. The handshake
// establishes the member, the cluster, the member's process ("run") and the protocol version. Both sides also report
// what they know about each other's log. A refused dialler receives the reason.
//
// A stale DNS record may lead to another pod, so the dialler states which member it wants to reach
// (docs/decisions/0005). If two processes have the same member identity, only one of them is accepted (run_table.hpp).
// The handshake does not authenticate anybody; TLS does that. The I/O is in peer_dial.cpp and peer_acceptor.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "core/acknowledged.hpp"
#include "core/messages.hpp"
#include "core/types.hpp"
#include "net/peer/frame.hpp"
#include "net/peer/run_table.hpp"

namespace whitewater::net {

// The range of peer protocol versions that this binary supports. The versions that individual log commands and RPCs
// require are listed in base/features.hpp and rpc/kinds.hpp.
inline constexpr std::uint16_t protocol_version_min = 1;
inline constexpr std::uint16_t protocol_version_max = 15;
// This protocol version adds two things. Heartbeats report which entries each member has acknowledged, and handshakes
// can report a duplicate member id (RefusalReason::undecided and RefusalReason::copied).
inline constexpr std::uint16_t protocol_version_testimony = 2;
// From this protocol version on, members can use TLS between each other.
inline constexpr std::uint16_t protocol_version_tls = 3;
// From this protocol version on, an append can state up to which index the leader has synced its log (a "promise"). If
// the leader and one follower are a majority, as with three voters, the follower can commit up to that index as soon as
// it has synced the entries too.
inline constexpr std::uint16_t protocol_version_promises = 6;
// From this protocol version on, a member reports its last log entry in the handshake, and its Raft responses carry a
// core::MemberStatus.
inline constexpr std::uint16_t protocol_version_log_ends = 9;
// From this protocol version on, a connection on the discovery channel stays open after an RPC, so that it can be
// reused.
inline constexpr std::uint16_t protocol_version_kept_calls = 10;
// From this protocol version on, members send each other health reports (core::Pulse) and respond to them.
inline constexpr std::uint16_t protocol_version_pulses = 12;
// From this protocol version on, a health report (core::Pulse) may contain base::Symptom::entries_lost.
inline constexpr std::uint16_t protocol_version_entries_lost = 14;
// From this protocol version on, a member also accepts compressed snapshot chunks.
inline constexpr std::uint16_t protocol_version_compressed_chunks = 15;
// The maximum length of the host:port that a peer advertises. It equals the limit for an address in the cluster
// configuration, where the address is stored.
inline constexpr std::size_t advertised_address_bytes_max = core::member_name_bytes_max;
inline constexpr std::size_t refusal_text_bytes_max = 512;

// The purpose of a peer connection. Heartbeats and votes can use a separate connection, so that they never queue behind
// bulk data.
enum class Channel : std::uint8_t {
  raft = 1,       // Carries Raft messages of every kind.
  control = 2,    // Carries urgent Raft messages: heartbeats, votes and ReadIndex rounds.
  discovery = 3,  // Carries the RPCs of rpc/kinds.hpp. A member needs no cluster to use it.
  snapshot = 4,   // Carries a snapshot transfer.
};

// States whether the cluster is "closed", which means that its members refuse peer connections without TLS. A receiver
// trusts this information only if it arrives over TLS.
struct Closure {
  bool is_closed = false;
  // The Raft log index at which the sender read `is_closed`, the setting that requires TLS between members. It is zero
  // if the sender does not know the setting.
  base::Index as_of{};
  bool operator==(const Closure&) const = default;
};

struct Hello {
  std::uint16_t version_min = protocol_version_min;
  std::uint16_t version_max = protocol_version_max;
  Channel channel = Channel::raft;
  // The sender's cluster, or zero if it belongs to no cluster yet.
  base::ClusterId cluster;
  base::NodeId sender;
  // The member that the dialler wants to reach, or zero for any member.
  base::NodeId receiver;
  // The start counter of the dialling member. It is stored in the member's data directory and increases with every
  // start.
  base::Incarnation incarnation;
  // The sender's name, such as its pod name. It is shown to operators and used by discovery's membership rules.
  std::string sender_name;
  // The host:port at which the sender can be dialled.
  std::string sender_address;
  // Protocol version 1 does not send the following fields.
  // The random id of the sender's process, or zero if it was not sent.
  base::RunId run{};
  // True if the sender participates in the cluster. It is false while a starting sender still asks the other members
  // what they know about it.
  bool takes_part = false;
  // The sender's Raft state, and what it knows about the receiver's log.
  core::Testimony testimony{};
  // Whether the cluster requires TLS between members. It is sent since protocol version 3.
  Closure closure{};
  bool operator==(const Hello&) const = default;
};

struct HelloReply {
  // The negotiated protocol version, which both sides use for the rest of the connection.
  std::uint16_t version = protocol_version_max;
  base::ClusterId cluster;
  base::NodeId node;
  base::Incarnation incarnation;
  std::string name;
  std::string address;
  // Protocol version 1 does not send the following fields.
  base::RunId run{};
  bool takes_part = false;
  // The acceptor's Raft state, and what it knows about the dialler's log.
  core::Testimony testimony{};
  // The highest start count (incarnation) that the acceptor has seen from earlier processes of the dialling member.
  base::Incarnation known_incarnation{};
  // Whether the cluster requires TLS between members. It is sent since protocol version 3.
  Closure closure{};
  bool operator==(const HelloReply&) const = default;
};

enum class RefusalReason : std::uint8_t {
  malformed = 1,
  unsupported_version = 2,
  wrong_cluster = 3,
  wrong_receiver = 4,
  stale_incarnation = 5,
  self_connection = 6,
  // The receiver belongs to no cluster yet, so it accepts no Raft messages.
  no_cluster = 7,
  // The receiver has too many peer connections.
  overloaded = 8,
  // The next two reasons are sent only to diallers that support protocol version 2.
  // Another process is connected with the dialler's member id, and it is not yet known whether it is alive. The dialler
  // should retry.
  undecided = 9,
  // A live process already has the dialler's member id, so the dialler must be running on a copy of that member's disk.
  copied = 10,
  // The next reason is sent only to diallers that support protocol version 3.
  plain_text = 11,  // The cluster requires TLS between members, and the dialler used none.
};

struct Refusal {
  RefusalReason reason = RefusalReason::malformed;
  // The cluster id of the member that refuses the peer connection.
  base::ClusterId cluster;
  base::NodeId node;
  // For `stale_incarnation`, the highest start count (incarnation) that the refusing member has seen for the dialling
  // member. For other reasons, the refusing member's own start count.
  base::Incarnation incarnation;
  // A sentence for the operator that explains the refusal and what to do about it.
  std::string text;
  bool operator==(const Refusal&) const = default;
};

// The identity that this member presents in a handshake.
struct LocalIdentity {
  base::ClusterId cluster;
  base::NodeId node;
  base::Incarnation incarnation;
  std::string name;
  std::string address;
  base::RunId run{};
  bool takes_part = false;
  // The oldest protocol version that a member of this cluster is allowed to use.
  std::uint16_t version_min = protocol_version_min;
};

// What a successful handshake has established about the remote peer.
struct PeerInfo {
  Channel channel = Channel::raft;
  std::uint16_t version = protocol_version_max;
  base::ClusterId cluster;
  base::NodeId node;
  base::Incarnation incarnation;
  std::string name;
  std::string address;
  // The IP address that the connection came from. It is set only if the peer is the dialler.
  std::string source{};
  // The random id of the peer's process. Protocol version 1 sends none, so the peer's incarnation is used instead.
  base::RunId run{};
  bool takes_part = false;
  // The peer's Raft state, and what it knows about this member's log.
  core::Testimony testimony{};
  // The highest start count (incarnation) that the peer has seen from earlier processes of this member. Only the reply
  // to a Hello carries it, so it is set only on connections that this member has dialled.
  base::Incarnation known_incarnation{};
  Closure closure{};
  // True if the connection uses TLS, which means that the peer has proved that it is a member.
  bool is_encrypted = false;
};

[[nodiscard]] std::string encode(const Hello& hello);
[[nodiscard]] std::string encode(const HelloReply& reply);
[[nodiscard]] std::string encode(const Refusal& refusal);
// These decoders fail with Errc::malformed if the bytes are invalid or a field exceeds its limit.
[[nodiscard]] base::Result<Hello> decode_hello(std::string_view bytes);
[[nodiscard]] base::Result<HelloReply> decode_hello_reply(std::string_view bytes);
[[nodiscard]] base::Result<Refusal> decode_refusal(std::string_view bytes);

// Returns the oldest protocol version that supports everything in `message`. The message must not be sent to a peer
// with an older version: that peer would skip the unknown command, and its store would diverge.
[[nodiscard]] std::uint16_t version_needed(const core::Message& message);
// Prepares `message` for a peer that uses protocol `version`, by removing or replacing the optional fields that this
// version does not support.
void adapt_to_version(core::Message& message, std::uint16_t version);

[[nodiscard]] std::string_view to_string(RefusalReason reason);
[[nodiscard]] std::string_view to_string(Channel channel);
[[nodiscard]] base::Errc to_errc(RefusalReason reason);

[[nodiscard]] Hello make_hello(const LocalIdentity& self, Channel channel, base::NodeId receiver,
                               const core::Testimony& testimony = {});

// The acceptor's decision on the dialler's first frame is either Accepted or Refused.
struct Accepted {
  PeerInfo peer;
  HelloReply reply;
};
struct Refused {
  Refusal refusal;
  // True if the dialler has this process's own member id and already participates in the cluster, while this process is
  // still starting. The dialler is then the real member, and this process runs on a copy of its disk.
  bool is_own_original = false;
  // The unverified identity that the dialler claimed. It is empty if the dialler's Hello could not be decoded.
  PeerInfo dialler = {};
};
using AcceptDecision = std::variant<Accepted, Refused>;
// A callback that returns the time at which data last arrived from one process of `member`. `run` identifies that
// process. The result is nullopt if the process has no open connection.
using LastHeard = std::function<std::optional<base::Instant>(base::NodeId member, base::RunId run)>;
struct KnownRuns {
  base::Instant now;
  // Records, for each member of this cluster, which process this member accepts peer connections from. A second process
  // with the same member id is checked against it.
  RunTable& table;
  const LastHeard& last_heard;
};
[[nodiscard]] AcceptDecision decide_hello(const Hello& hello, const LocalIdentity& self, const KnownRuns& known);
// Decodes the dialler's first frame and passes it to decide_hello(). It refuses a frame that is not a well-formed
// Hello.
[[nodiscard]] AcceptDecision on_first_frame(const Frame& frame, const LocalIdentity& self, const KnownRuns& known);

// Returns the refusal for a dialler that uses no TLS although the cluster requires it. The refusal reveals nothing
// about the cluster.
[[nodiscard]] Refused refuse_plain_text(const Frame& first);

// The result of a handshake for the side that dialled: a description of the peer on success, or else the peer's
// refusal.
using DialDecision = std::variant<PeerInfo, Refusal>;
[[nodiscard]] base::Result<DialDecision> decide_reply(const Frame& frame, const Hello& sent);

}  // namespace whitewater::net
