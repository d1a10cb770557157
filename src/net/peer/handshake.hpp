// The first exchange on every peer connection, both sides, as pure decisions: which member, which cluster, which run of
// the member, which protocol. A dialler that is refused is told why. A stale address record may lead to another pod, so
// the dialler names the receiver that it means (docs/decisions/0005). If two processes have one member's identity, only
// one of them speaks for it (run_table.hpp). Both sides also tell what they know of each other's log. The loops are
// peer_dial.cpp and peer_acceptor.cpp. Does not authenticate: that is TLS's part.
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

// base/features.hpp and rpc/kinds.hpp have the versions of commands and of calls.
inline constexpr std::uint16_t protocol_version_min = 1;
inline constexpr std::uint16_t protocol_version_max = 15;
// From this version on heartbeats tell what each member has acknowledged, and the copy of a member is told that it is
// one.
inline constexpr std::uint16_t protocol_version_testimony = 2;
// From this version on a member may have TLS.
inline constexpr std::uint16_t protocol_version_tls = 3;
// From this version on a follower commits what its leader has promised.
inline constexpr std::uint16_t protocol_version_promises = 6;
// From this version on a member tells where its log ends, and its answers carry a core::MemberStatus.
inline constexpr std::uint16_t protocol_version_log_ends = 9;
// From this version on a connection of the discovery channel stays open after a call.
inline constexpr std::uint16_t protocol_version_kept_calls = 10;
// From this version on a member sends and answers pulses.
inline constexpr std::uint16_t protocol_version_pulses = 12;
// From this version on a pulse may tell base::Symptom::entries_lost.
inline constexpr std::uint16_t protocol_version_entries_lost = 14;
// From this version on a member takes the chunks of a snapshot in compressed form too.
inline constexpr std::uint16_t protocol_version_compressed_chunks = 15;
// host:port, as the configuration will hold it.
inline constexpr std::size_t advertised_address_bytes_max = core::member_name_bytes_max;
inline constexpr std::size_t refusal_text_bytes_max = 512;

// What a connection is for. Heartbeats and votes may get a connection of their own so that no bulk data is ahead of
// them.
enum class Channel : std::uint8_t {
  raft = 1,       // core messages of every kind
  control = 2,    // core messages that must not wait: heartbeats, votes, read rounds
  discovery = 3,  // the calls of rpc/kinds.hpp; open to members without a cluster
  snapshot = 4,   // bulk transfer
};

// Whether the members of a cluster refuse each other's plain text. It counts only when it is told within TLS.
struct Closure {
  bool is_closed = false;
  base::Index as_of{};  // the entry up to which the teller knows it; zero: not known
  bool operator==(const Closure&) const = default;
};

struct Hello {
  std::uint16_t version_min = protocol_version_min;
  std::uint16_t version_max = protocol_version_max;
  Channel channel = Channel::raft;
  base::ClusterId cluster;  // zero: no cluster yet
  base::NodeId sender;
  base::NodeId receiver;          // the member that the dialler means; zero: any
  base::Incarnation incarnation;  // the sender's run
  std::string sender_name;        // pod name or the like, for people and for the membership rules of discovery
  std::string sender_address;     // host:port at which the sender can be dialled
  // Not sent by version 1.
  base::RunId run{};            // zero: not told
  bool takes_part = false;      // false while the sender still asks the others about itself
  core::Testimony testimony{};  // about the receiver
  Closure closure{};            // since version 3
  bool operator==(const Hello&) const = default;
};

struct HelloReply {
  std::uint16_t version = protocol_version_max;  // the one to use from here on
  base::ClusterId cluster;
  base::NodeId node;
  base::Incarnation incarnation;
  std::string name;
  std::string address;
  // Not sent by version 1.
  base::RunId run{};
  bool takes_part = false;
  core::Testimony testimony{};            // about the dialler
  base::Incarnation known_incarnation{};  // the newest of the dialler's earlier runs that was heard
  Closure closure{};                      // since version 3
  bool operator==(const HelloReply&) const = default;
};

enum class RefusalReason : std::uint8_t {
  malformed = 1,
  unsupported_version = 2,
  wrong_cluster = 3,
  wrong_receiver = 4,
  stale_incarnation = 5,
  self_connection = 6,
  no_cluster = 7,  // the receiver belongs to no cluster yet, so it takes no Raft messages
  overloaded = 8,  // too many peer connections
  // Only told to diallers of version 2.
  undecided = 9,  // another process with the dialler's identity may be alive
  copied = 10,    // it is alive: the dialler runs on a copy of its disk
  // Only told to diallers of version 3.
  plain_text = 11,  // the cluster is closed
};

struct Refusal {
  RefusalReason reason = RefusalReason::malformed;
  base::ClusterId cluster;  // the refuser's
  base::NodeId node;
  base::Incarnation incarnation;  // stale_incarnation: the newest known of the dialler, else the refuser's own
  std::string text;               // a sentence with the next step
  bool operator==(const Refusal&) const = default;
};

// What this member says about itself.
struct LocalIdentity {
  base::ClusterId cluster;
  base::NodeId node;
  base::Incarnation incarnation;
  std::string name;
  std::string address;
  base::RunId run{};
  bool takes_part = false;
  std::uint16_t version_min = protocol_version_min;  // that a member of this cluster has to speak
};

// What an accepted handshake proved about the other side.
struct PeerInfo {
  Channel channel = Channel::raft;
  std::uint16_t version = protocol_version_max;
  base::ClusterId cluster;
  base::NodeId node;
  base::Incarnation incarnation;
  std::string name;
  std::string address;
  std::string source{};  // of a dialler: the IP address that its connection came from
  base::RunId run{};     // where version 1 tells none, made of the incarnation
  bool takes_part = false;
  core::Testimony testimony{};            // about this member
  base::Incarnation known_incarnation{};  // the newest of this member's earlier runs that an acceptor has heard
  Closure closure{};
  bool is_encrypted = false;  // and so it has proved that it is a member
};

[[nodiscard]] std::string encode(const Hello& hello);
[[nodiscard]] std::string encode(const HelloReply& reply);
[[nodiscard]] std::string encode(const Refusal& refusal);
// Errors: malformed, limit_exceeded.
[[nodiscard]] base::Result<Hello> decode_hello(std::string_view bytes);
[[nodiscard]] base::Result<HelloReply> decode_hello_reply(std::string_view bytes);
[[nodiscard]] base::Result<Refusal> decode_refusal(std::string_view bytes);

// The oldest protocol that knows all that is in the message. A peer of an earlier version must not get it: it would skip
// the command, and its store would differ from then on.
[[nodiscard]] std::uint16_t version_needed(const core::Message& message);
// Takes out of the message, or replaces, the fields that this version does not know and can do without.
void adapt_to_version(core::Message& message, std::uint16_t version);

[[nodiscard]] std::string_view to_string(RefusalReason reason);
[[nodiscard]] std::string_view to_string(Channel channel);
[[nodiscard]] base::Errc to_errc(RefusalReason reason);

[[nodiscard]] Hello make_hello(const LocalIdentity& self, Channel channel, base::NodeId receiver,
                               const core::Testimony& testimony = {});

// The acceptor's decision on the dialler's first frame.
struct Accepted {
  PeerInfo peer;
  HelloReply reply;
};
struct Refused {
  Refusal refusal;
  // The dialler has this member's identity and takes part in the cluster, and this process does not yet: it runs on a
  // copy of the disk.
  bool is_own_original = false;
  PeerInfo dialler = {};  // as it introduced itself, without proof; empty when its hello does not decode
};
using AcceptDecision = std::variant<Accepted, Refused>;
// When the member's current run was last heard over a connection that still stands; empty without such a connection.
using LastHeard = std::function<std::optional<base::Instant>(base::NodeId member, base::RunId run)>;
struct KnownRuns {
  base::Instant now;
  RunTable& table;  // records the runs that are accepted as members of this cluster
  const LastHeard& last_heard;
};
[[nodiscard]] AcceptDecision decide_hello(const Hello& hello, const LocalIdentity& self, const KnownRuns& known);
// decide_hello() for an undecoded frame; also refuses malformed ones.
[[nodiscard]] AcceptDecision on_first_frame(const Frame& frame, const LocalIdentity& self, const KnownRuns& known);

// For a dialler without TLS where that is needed. It learns nothing about the cluster.
[[nodiscard]] Refused refuse_plain_text(const Frame& first);

// The dialler's decision on the acceptor's first frame.
using DialDecision = std::variant<PeerInfo, Refusal>;
[[nodiscard]] base::Result<DialDecision> decide_reply(const Frame& frame, const Hello& sent);

}  // namespace whitewater::net
