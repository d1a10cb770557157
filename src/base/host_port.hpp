// These functions parse and validate host names and addresses as users write them. They do no DNS lookups and may be
// called from any thread.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace whitewater::base {

inline constexpr std::uint16_t raft_port_default = 8090;
// The maximum length of a host name without its trailing dot (RFC 1035).
inline constexpr std::size_t host_name_bytes_max = 253;

// An address to connect to. `host` is a DNS name, or an IP address without brackets. A name keeps its trailing dot, so
// that DNS resolves it as a fully qualified name. Comparisons ignore that dot.
struct HostPort {
  std::string host;
  std::uint16_t port = 0;
  std::strong_ordering operator<=>(const HostPort& other) const;
  bool operator==(const HostPort& other) const { return (*this <=> other) == std::strong_ordering::equal; }
};
// Parses "host:port" or "[v6]:port". The port may be omitted if `default_port` is not 0. Fails with Errc::malformed or
// Errc::limit_exceeded.
[[nodiscard]] Result<HostPort> parse_host_port(std::string_view text, std::uint16_t default_port = 0);
// Formats the address as "host:port", with brackets around an IPv6 address.
[[nodiscard]] std::string describe(const HostPort& address);

// Strips trailing dots from a host name: "node-1.example.com." becomes "node-1.example.com".
[[nodiscard]] std::string_view without_root(std::string_view host);

[[nodiscard]] bool is_ip_literal(std::string_view host);
[[nodiscard]] bool is_loopback_host(std::string_view host);
// Returns whether `host` is "0.0.0.0" or "::", on which a listener accepts connections to all of the machine's
// addresses.
[[nodiscard]] bool is_wildcard_host(std::string_view host);
// Returns whether `host` is an IP literal or a valid host name. A name has at most 253 bytes, and consists of
// dot-separated labels of 1 to 63 letters, digits, '-' or '_'.
[[nodiscard]] bool is_host_valid(std::string_view host);
// Returns whether `name` is valid as a member name. Every valid host is accepted, and the limits on a host name's
// labels do not apply.
[[nodiscard]] bool is_member_name_valid(std::string_view name);

}  // namespace whitewater::base
