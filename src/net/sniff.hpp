// Tells the protocols of the one port apart by the first bytes of a connection. Pure.
#pragma once

#include <cstddef>
#include <string_view>

namespace whitewater::net {

// The first bytes of each frame of the peer protocol (net/peer/frame.hpp).
inline constexpr std::string_view frame_magic{"\xabWWR", 4};

// Each protocol that a member offers by ALPN begins with this (net/member_tls.hpp).
inline constexpr std::string_view member_protocol_prefix = "whitewater-member/";

enum class Protocol {
  need_more,  // the bytes so far fit more than one
  peer,       // frame_magic
  http2,      // the preface "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
  http1,      // a request line's method
  tls,        // a ClientHello
  unknown,
};

// No answer needs more bytes than this.
inline constexpr std::size_t sniff_bytes_max = 24;
// The listener reads up to this much at once, so that a small request is complete after one system call. Every handler
// has room for as much.
inline constexpr std::size_t head_bytes_max = 4096;
static_assert(head_bytes_max >= sniff_bytes_max);

[[nodiscard]] Protocol sniff(std::string_view head);
// Of bytes that begin a ClientHello: whether they hold its first record, or as much of it as a head may have.
[[nodiscard]] bool has_client_hello(std::string_view head);
// This only chooses the context that judges the handshake, so a false claim gains nothing.
[[nodiscard]] bool offers_member_tls(std::string_view head);

}  // namespace whitewater::net
