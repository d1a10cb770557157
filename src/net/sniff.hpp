// Clients and peers can share one port. These functions detect a connection's protocol from its first bytes, and do no
// I/O.
#pragma once

#include <cstddef>
#include <string_view>

namespace whitewater::net {

// The first bytes of each frame of the peer protocol (net/peer/frame.hpp).
inline constexpr std::string_view frame_magic{"\xabWWR", 4};

// The prefix of every ALPN protocol name that a member offers to another member (net/member_tls.hpp).
inline constexpr std::string_view member_protocol_prefix = "whitewater-member/";

enum class Protocol {
  need_more,  // The bytes so far are too few to identify the protocol.
  peer,       // The bytes begin with `frame_magic`.
  http2,      // The bytes begin with HTTP/2's connection preface ("PRI * HTTP/2.0" and so on).
  http1,      // The bytes begin with an HTTP method.
  tls,        // The bytes begin a TLS ClientHello.
  unknown,
};

// sniff() needs at most this many bytes to identify a protocol.
inline constexpr std::size_t sniff_bytes_max = 24;
// The maximum size of the listener's first read from a connection. It lets a small request arrive completely with one
// system call. Every protocol handler must be able to take this many bytes.
inline constexpr std::size_t head_bytes_max = 4096;
static_assert(head_bytes_max >= sniff_bytes_max);

[[nodiscard]] Protocol sniff(std::string_view head);
// Returns true if `head`, which begins a TLS ClientHello, contains the complete first record or at least
// `head_bytes_max` bytes.
[[nodiscard]] bool has_client_hello(std::string_view head);
// Returns true if the ClientHello in `head` contains a member's ALPN protocol name. The result only selects the TLS
// context that verifies the handshake, so a client gains nothing by faking the name.
[[nodiscard]] bool offers_member_tls(std::string_view head);

}  // namespace whitewater::net
