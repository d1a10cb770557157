// ResolvConf: what /etc/resolv.conf and the hosts file say about names, read as libc reads them, so that a name means
// the same to a member as to every other program of its pod. Pure; does not read the files itself.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace whitewater::discovery {

inline constexpr std::size_t resolv_conf_bytes_max = 64UL << 10;
inline constexpr std::size_t name_servers_max = 8;

struct ResolvConf {
  std::vector<std::string> servers;  // "10.96.0.10:53", "[fd00::a]:53"; at most name_servers_max
  std::vector<std::string> search;   // of the last "search" or "domain" line, without trailing dots
  std::uint32_t ndots = 1;
};
// Without a search list, the domain of `host_name` is searched.
[[nodiscard]] ResolvConf parse_resolv_conf(std::string_view text, std::string_view host_name = {});

// The full names that `host` may mean, in the order in which they are asked (resolv.conf(5), "search" and "ndots").
// Only one for a name that ends in a dot or is complete already.
[[nodiscard]] std::vector<std::string> names_to_ask(std::string_view host, const ResolvConf& conf);

// The addresses that the hosts file has for exactly this name.
[[nodiscard]] std::vector<std::string> addresses_in_hosts(std::string_view hosts_file, std::string_view host);

// The dnsPolicy that a pod needs. Without one, a pod on its node's network gets the node's resolv.conf, which names no
// Kubernetes cluster. Empty outside a pod, and if the search list names a cluster.
[[nodiscard]] std::string_view missing_dns_policy(const ResolvConf& conf, std::string_view hosts_file);

}  // namespace whitewater::discovery
