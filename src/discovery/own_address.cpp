#include "discovery/own_address.hpp"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>

#include <algorithm>
#include <array>
#include <memory>

namespace whitewater::discovery {

std::vector<std::string> interface_addresses() {
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) return {};
  const std::unique_ptr<ifaddrs, decltype(&::freeifaddrs)> owner(first, &::freeifaddrs);
  std::vector<std::string> addresses;
  for (const int family : {AF_INET, AF_INET6}) {
    for (const ifaddrs* one = first; one != nullptr; one = one->ifa_next) {
      if (one->ifa_addr == nullptr || one->ifa_addr->sa_family != family || (one->ifa_flags & IFF_UP) == 0) continue;
      const void* bytes = &reinterpret_cast<const sockaddr_in*>(one->ifa_addr)->sin_addr;
      if (family == AF_INET6) bytes = &reinterpret_cast<const sockaddr_in6*>(one->ifa_addr)->sin6_addr;
      std::array<char, INET6_ADDRSTRLEN> text{};
      if (::inet_ntop(family, bytes, text.data(), text.size()) == nullptr) continue;
      const std::string_view address = text.data();
      const bool is_link_local = address.starts_with("169.254.") || address.starts_with("fe80:");
      if (!is_link_local && !base::is_loopback_host(address)) addresses.emplace_back(address);
    }
  }
  return addresses;
}

std::string guess_own_host(const std::vector<std::string>& interfaces, const std::string& remembered) {
  if (std::ranges::count(interfaces, remembered) != 0) return remembered;
  return interfaces.empty() ? "127.0.0.1" : interfaces.front();
}

std::optional<std::string> corrected_own_host(const PeerSet& peers, const base::HostPort& guessed,
                                              const std::vector<std::string>& interfaces) {
  if (std::ranges::count(peers.peers, guessed, &Candidate::address) != 0) return std::nullopt;
  const auto own = std::ranges::find_if(peers.peers, [&](const Candidate& peer) {
    return peer.is_current && peer.address.port == guessed.port &&
           std::ranges::count(interfaces, peer.address.host) != 0;
  });
  return own == peers.peers.end() ? std::nullopt : std::optional(own->address.host);
}

}  // namespace whitewater::discovery
