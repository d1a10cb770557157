// These functions find out by which of this machine's IP addresses the other members know this member. They are used if
// a member has no DNS name and no configured address. Only interface_addresses() makes system calls.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "discovery/candidate.hpp"

namespace whitewater::discovery {

// Returns the addresses of the interfaces that are up, IPv4 first, without loopback and link-local addresses.
[[nodiscard]] std::vector<std::string> interface_addresses();

// Returns `remembered` if it is still among the addresses in `interfaces`. Otherwise returns the first of those
// addresses, or the loopback address if there are none.
[[nodiscard]] std::string guess_own_host(const std::vector<std::string>& interfaces, const std::string& remembered);

// Checks this member's `guessed` address against the discovered `peers`. If they do not include it, but include another
// address from `interfaces` with the same port, returns that address. Otherwise returns nullopt.
[[nodiscard]] std::optional<std::string> corrected_own_host(const PeerSet& peers, const base::HostPort& guessed,
                                                            const std::vector<std::string>& interfaces);

}  // namespace whitewater::discovery
