// Lists all kinds of RPC that members exchange outside of Raft. An RPC is one request and one response on the discovery
// channel, and docs/internals/wire-protocol.md describes their encoding. A new RPC needs a constant here and a handler
// (Dispatcher::serve). This file has only constants and plain data.
#pragma once

#include <cstdint>
#include <string>

#include "base/time.hpp"

namespace whitewater::rpc {

// The authorization level that the sender of an RPC must have. Each level includes the requirements of the previous
// one.
enum class Caller : std::uint8_t {
  anybody,  // Any process that passes the peer handshake, including its TLS checks.
  // A process of the same cluster. It need not be in the receiver's configuration, as may be the case for a new or a
  // damaged member.
  same_cluster,
  member,  // A member of the receiver's configuration.
};

inline constexpr std::uint8_t message_format = 2;

struct Kind {
  std::uint8_t number;
  std::uint8_t answer_number;
  std::uint16_t protocol;  // The first peer protocol version that supports this RPC.
  Caller caller;
  base::Duration timeout = base::milliseconds(1500);  // How long the sender waits for the response.

  // These functions return the two-byte headers of a request and of its response.
  [[nodiscard]] std::string head() const { return {message_format, static_cast<char>(number)}; }
  [[nodiscard]] std::string answer_head() const { return {message_format, static_cast<char>(answer_number)}; }
  bool operator==(const Kind&) const = default;
};

inline constexpr Kind hello{1, 65, 1, Caller::anybody};
inline constexpr Kind prepare{2, 66, 1, Caller::anybody};
inline constexpr Kind commit{3, 66, 1, Caller::anybody};
inline constexpr Kind abort{4, 66, 1, Caller::anybody};
inline constexpr Kind goodbye{5, 66, 1, Caller::anybody};
inline constexpr Kind removal{6, 67, 2, Caller::member};
inline constexpr Kind lease{7, 68, 3, Caller::member};
inline constexpr Kind attributes{8, 8, 4, Caller::same_cluster};
// The leader tells a joining process to take the member id that is reserved for it. This RPC has no response.
inline constexpr Kind assign{9, 0, 4, Caller::same_cluster};
inline constexpr Kind usage{10, 70, 7, Caller::member};
inline constexpr Kind standby_order{11, 71, 8, Caller::member};
inline constexpr Kind forwarded{12, 72, 8, Caller::member};
// Asks a member of a standby cluster to probe the source cluster. The timeout is long because the source may not
// respond.
inline constexpr Kind reach{13, 73, 11, Caller::member, base::seconds(15)};
inline constexpr Kind index_full{14, 74, 13, Caller::member};
// An extended form of the `usage` RPC, whose response also reports attempted writes and byte counts.
inline constexpr Kind load{15, 75, 13, Caller::member};
inline constexpr Kind renewal{16, 76, 14, Caller::member};
inline constexpr Kind slow_requests{17, 77, 15, Caller::member};
// The RPC by which members repair damaged data. It is identified by its own frame type instead of a two-byte header.
// The timeout is long because the receiver may have to read from a busy disk.
inline constexpr Kind repair{0, 0, 5, Caller::same_cluster, base::seconds(8)};

}  // namespace whitewater::rpc
