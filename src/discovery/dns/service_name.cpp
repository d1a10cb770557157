#include "discovery/dns/service_name.hpp"

#include "discovery/candidate.hpp"

namespace whitewater::discovery {

using base::Errc;

namespace {

// The parts of a Kubernetes search domain. cluster_search_of() splits "default.svc.cluster.local" into {"default",
// "cluster.local"}, and returns empty strings for an entry of any other form.
struct ClusterSearch {
  std::string name_space;
  std::string domain;
};
ClusterSearch cluster_search_of(std::string_view entry) {
  const auto dot = entry.find('.');
  constexpr std::string_view svc = "svc.";
  if (dot == std::string_view::npos || !entry.substr(dot + 1).starts_with(svc)) return {};
  return {std::string(entry.substr(0, dot)), std::string(entry.substr(dot + 1 + svc.size()))};
}

}  // namespace

base::Result<ResolvedServiceName> resolve_service_name(const ServiceName& name,
                                                       const std::vector<std::string>& search_list) {
  if (!base::is_host_valid(name.port_name) || name.port_name.find('.') != std::string::npos) return Errc::malformed;
  if (name.service.ends_with('.')) {  // A name that ends in a dot is absolute and is used as it is.
    const std::string service(base::without_root(name.service));
    if (!base::is_host_valid(service)) return Errc::malformed;
    const auto srv = "_" + name.port_name + "._tcp." + service;
    if (!base::is_host_valid(srv)) return Errc::malformed;
    return ResolvedServiceName{srv + ".", service + "."};
  }
  std::string name_space = name.name_space;
  std::string domain(base::without_root(name.cluster_domain));
  for (const auto& entry : search_list) {
    auto found = cluster_search_of(entry);
    if (found.domain.empty()) continue;
    if (!name_space.empty() && found.name_space != name_space && domain.empty()) {
      // This resolv.conf search domain is for a different namespace than the service's. Take only its cluster domain,
      // such as "cluster.local", which is the same for all namespaces.
      domain = found.domain;
      continue;
    }
    if (name_space.empty()) name_space = found.name_space;
    if (domain.empty()) domain = found.domain;
    break;
  }
  if (name_space.empty()) name_space = "default";
  if (domain.empty()) domain = cluster_domain_default;
  // Expand a name with one or two labels to "<service>.<namespace>.svc.<domain>". A name with more labels counts as
  // complete, unless it ends in ".svc".
  std::string service = name.service;
  const auto dot = service.find('.');
  if (dot == std::string::npos) service += "." + name_space;
  const bool is_short = service.find('.') == service.rfind('.');
  if (is_short) service += ".svc";
  if (service.ends_with(".svc")) service += "." + domain;
  const auto srv = "_" + name.port_name + "._tcp." + service;
  if (!base::is_host_valid(service) || !base::is_host_valid(srv)) return Errc::malformed;
  return ResolvedServiceName{srv + ".", service + "."};
}

std::string ordinal_host(std::string_view stem, std::uint32_t ordinal, const ResolvedServiceName& name) {
  return std::string(stem) + "-" + std::to_string(ordinal) + "." + std::string(base::without_root(name.host_suffix));
}

std::string describe(const ServiceName& name) {
  return "port " + name.port_name + " of service " + name.service +
         (name.name_space.empty() ? std::string() : " in namespace " + name.name_space);
}

}  // namespace whitewater::discovery
