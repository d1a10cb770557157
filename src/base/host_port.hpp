// Host names and addresses as people write them. Pure, any thread; nothing is looked up.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace whitewater::base {

inline constexpr std::uint16_t raft_port_default = 8090;
inline constexpr std::size_t host_name_bytes_max = 253;  // RFC 1035, without the root's dot

// A place to dial. The host is a name, or an address without brackets. A name that was written with the root's dot
// keeps it, so that DNS is asked for exactly this name; in comparisons the dot does not count.
struct HostPort {
  std::string host;
  std::uint16_t port = 0;
  std::strong_ordering operator<=>(const HostPort& other) const;
  bool operator==(const HostPort& other) const { return (*this <=> other) == std::strong_ordering::equal; }
};
// "host:port", "[v6]:port", or only a host where `default_port` is not 0. Errc::malformed or limit_exceeded.
[[nodiscard]] Result<HostPort> parse_host_port(std::string_view text, std::uint16_t default_port = 0);
[[nodiscard]] std::string describe(const HostPort& address);  // brackets around an IPv6 address

// "node-1.example.com." -> "node-1.example.com"
[[nodiscard]] std::string_view without_root(std::string_view host);

[[nodiscard]] bool is_ip_literal(std::string_view host);
[[nodiscard]] bool is_loopback_host(std::string_view host);
// A listener at this host takes connections to every address of the machine.
[[nodiscard]] bool is_wildcard_host(std::string_view host);
// Letters, digits, '-', '_' and '.', labels of 1 to 63, at most 253 bytes; or an IP literal.
[[nodiscard]] bool is_host_valid(std::string_view host);
// A member may be called as its host, or by a longer word.
[[nodiscard]] bool is_member_name_valid(std::string_view name);

}  // namespace whitewater::base
