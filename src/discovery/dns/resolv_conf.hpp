// These functions interpret /etc/resolv.conf and the hosts file in the same way as libc, so that a member resolves a
// name like every other program in its pod. They take the files' contents and do no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace whitewater::discovery {

inline constexpr std::size_t resolv_conf_bytes_max = 64UL << 10;
inline constexpr std::size_t name_servers_max = 8;

struct ResolvConf {
  // The DNS servers, such as "10.96.0.10:53" or "[fd00::a]:53". There are at most name_servers_max.
  std::vector<std::string> servers;
  // The search domains from the last "search" or "domain" line, without trailing dots.
  std::vector<std::string> search;
  std::uint32_t ndots = 1;
};
// Parses the contents of resolv.conf. If they have no search list, the domain of `host_name` becomes the search domain.
[[nodiscard]] ResolvConf parse_resolv_conf(std::string_view text, std::string_view host_name = {});

// Returns the fully qualified names to query for `host`, in order (see "search" and "ndots" in resolv.conf(5)). Returns
// a single name if `host` ends in a dot or is already fully qualified.
[[nodiscard]] std::vector<std::string> names_to_ask(std::string_view host, const ResolvConf& conf);

// Returns the IP addresses that `hosts_file` lists for exactly the name `host`.
[[nodiscard]] std::vector<std::string> addresses_in_hosts(std::string_view hosts_file, std::string_view host);

// Returns the dnsPolicy that this pod must set in order to use the Kubernetes cluster's DNS. Without that setting, a
// pod on the host network gets its node's resolv.conf, which lacks the cluster's domain. Returns an empty string
// outside a pod, or if the search list already contains a cluster domain.
[[nodiscard]] std::string_view missing_dns_policy(const ResolvConf& conf, std::string_view hosts_file);

}  // namespace whitewater::discovery
