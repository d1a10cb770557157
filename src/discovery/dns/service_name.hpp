// This header builds the absolute DNS names of a headless service. An absolute name needs one query, instead of one for
// each search domain under ndots:5 (docs/decisions/0005). Unless the cluster domain is configured, it comes from the
// search list of resolv.conf, which the caller reads.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"

namespace whitewater::discovery {

inline constexpr std::string_view cluster_domain_default = "cluster.local";

struct ServiceName {
  // The service's name (SERVICE_NAME), such as "whitewater-headless" or "whitewater-headless.prod". It is absolute if
  // it ends in a dot.
  std::string service;
  std::string port_name;  // The name of the service's peer port (SERVICE_PORT_NAME), such as "raft".
  // The service's namespace (NAMESPACE). If it is empty, it is taken from the search list's "<ns>.svc.<domain>" entry,
  // or else is "default".
  std::string name_space;
  // The Kubernetes cluster's domain. If it is empty, it is taken from the search list, or else is "cluster.local".
  std::string cluster_domain;
};

// The DNS names of a headless service. Both are absolute and end in a dot.
struct ResolvedServiceName {
  // The name of the SRV record, such as "_raft._tcp.whitewater-headless.default.svc.cluster.local."
  std::string srv_name;
  // The domain of the pods' host names, such as "whitewater-headless.default.svc.cluster.local."
  std::string host_suffix;
  bool operator==(const ResolvedServiceName&) const = default;
};

// Builds the absolute DNS names of the service. Fails with `malformed` if the service name, the port name or a
// resulting name is not a valid DNS name.
[[nodiscard]] base::Result<ResolvedServiceName> resolve_service_name(const ServiceName& name,
                                                                     const std::vector<std::string>& search_list);
// Returns the host name of the pod `<stem>-<ordinal>` in the service's domain, without a trailing dot.
[[nodiscard]] std::string ordinal_host(std::string_view stem, std::uint32_t ordinal, const ResolvedServiceName& name);

[[nodiscard]] std::string describe(const ServiceName& name);

}  // namespace whitewater::discovery
