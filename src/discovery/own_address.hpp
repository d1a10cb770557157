// The addresses of this machine's interfaces, and which of them the other members know this one by. Used where a member
// has no name in DNS and is not told its address. Only interface_addresses() asks the system; the rest is pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "discovery/candidate.hpp"

namespace whitewater::discovery {

// Returns the addresses of the interfaces that are up, IPv4 first, without loopback and link-local addresses.
[[nodiscard]] std::vector<std::string> interface_addresses();

// `remembered` if an interface still has it, else the first of `interfaces`, else the loopback.
[[nodiscard]] std::string guess_own_host(const std::vector<std::string>& interfaces, const std::string& remembered);

// If discovery does not list `guessed`, returns the address in `interfaces` that it lists instead.
[[nodiscard]] std::optional<std::string> corrected_own_host(const PeerSet& peers, const base::HostPort& guessed,
                                                            const std::vector<std::string>& interfaces);

}  // namespace whitewater::discovery
