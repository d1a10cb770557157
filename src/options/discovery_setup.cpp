#include "options/discovery_setup.hpp"

#include <algorithm>

#include "base/error.hpp"
#include "base/outside_file.hpp"
#include "discovery/dns/guessing_source.hpp"
#include "discovery/dns/name_source.hpp"
#include "discovery/dns/resolv_conf.hpp"
#include "discovery/dns/source.hpp"
#include "discovery/file_source.hpp"
#include "discovery/kubernetes/source.hpp"
#include "discovery/own_address.hpp"
#include "discovery/static_source.hpp"
#include "net/listen_url.hpp"
#include "options/check.hpp"
#include "options/choices.hpp"

namespace whitewater::options {
namespace {

using base::ExitCode;
using base::FatalError;

constexpr std::uint16_t https_port = 443;
constexpr base::Duration own_record_delay = base::milliseconds(1500);

std::uint16_t listen_port(const Options& options) {
  const auto place = base::parse_host_port(net::split_listen_url(options.listen).place, base::raft_port_default);
  return place ? place->port : base::raft_port_default;
}

// Returns nothing if the member listens at every address.
std::optional<base::HostPort> specific_listen_address(const Options& options) {
  const auto listen = base::parse_host_port(net::split_listen_url(options.listen).place, listen_port(options));
  if (!listen || listen->host.empty() || base::is_wildcard_host(listen->host)) return std::nullopt;
  return *listen;
}

std::string place_text(const std::string& host, std::uint16_t port) { return describe(base::HostPort{host, port}); }

discovery::ServiceName service_name(const Options& options) {
  return {options.service_name, options.service_port_name, options.kube_namespace, options.cluster_domain};
}

// The search list of resolv.conf names the cluster's domain.
base::Result<discovery::ResolvedServiceName> resolved_service(const Options& options) {
  const auto resolv_conf = base::read_outside_file("/etc/resolv.conf", discovery::resolv_conf_bytes_max);
  return discovery::resolve_service_name(service_name(options), discovery::parse_resolv_conf(resolv_conf.text).search);
}

// This pod's line in the hosts file, as Kubernetes wrote it.
discovery::HostsEntry own_hosts_entry(const Options& options) {
  const auto hosts = base::read_outside_file(options.hosts_file, discovery::hosts_file_bytes_max);
  return discovery::find_in_hosts(hosts.text, options.name, options.pod_ip);
}

base::Result<std::vector<discovery::Candidate>> listed_peers(const Options& options) {
  std::string list;
  for (const std::string& peer : options.peers) list += (list.empty() ? "" : ",") + peer;
  if (list.empty()) return std::vector<discovery::Candidate>{};
  return discovery::parse_peer_list(list, listen_port(options));
}

// This member's address in the list of peers, found by its name or by the first label of the host. Empty: not listed.
std::string own_entry(const Options& options) {
  const auto peers = listed_peers(options);
  if (!peers) return {};
  const auto own = std::find_if(peers->begin(), peers->end(), [&](const discovery::Candidate& peer) {
    return discovery::pod_name_of(peer.name) == options.name;
  });
  return own == peers->end() ? std::string() : describe(own->address);
}

std::unique_ptr<discovery::PeerSource> make_static(net::Executor executor, const Options& options) {
  auto peers = listed_peers(options);
  if (!peers) {
    throw FatalError(ExitCode::usage, "the list of peers cannot be used: " + peers.error().message() +
                                          "; write it as name=host:port,name=host:port");
  }
  return std::make_unique<discovery::StaticSource>(executor, std::move(*peers), resolver_options(options));
}

std::unique_ptr<discovery::PeerSource> make_dns(net::Executor executor, const Options& options) {
  discovery::DnsSourceOptions dns;
  dns.service = service_name(options);
  dns.own_name = options.name;
  dns.expect = static_cast<std::uint32_t>(options.bootstrap_expect);
  dns.first = static_cast<std::uint32_t>(options.bootstrap_first);
  dns.default_port = listen_port(options);
  dns.is_list = options.srv_lists_founders;
  dns.resolver = resolver_options(options);
  return std::make_unique<discovery::DnsSource>(executor, dns);
}

std::unique_ptr<discovery::PeerSource> make_dns_name(net::Executor executor, const Options& options) {
  const auto name = base::parse_host_port(options.peers_dns_name, listen_port(options));
  if (!name) {
    throw FatalError(ExitCode::usage, "peers_dns_name: \"" + options.peers_dns_name + "\" is not HOST or HOST:PORT");
  }
  const bool is_ipv6 = advertised_address(options).starts_with('[');
  const auto family = is_ipv6 ? discovery::DnsType::aaaa : discovery::DnsType::a;
  return std::make_unique<discovery::DnsNameSource>(
      executor, discovery::DnsNameOptions{*name, family, resolver_options(options)});
}

std::unique_ptr<discovery::PeerSource> make_file(net::Executor executor, const Options& options, base::LogSink& log) {
  discovery::FileSourceOptions file;
  file.path = options.peers_file;
  file.default_port = listen_port(options);
  file.resolver = resolver_options(options);
  return std::make_unique<discovery::FileSource>(executor, file, log);
}

std::unique_ptr<discovery::KubernetesSource> make_kubernetes(net::Executor executor, const Options& options,
                                                             base::Rng rng, base::LogSink& log) {
  discovery::KubernetesSourceOptions kubernetes;
  kubernetes.api = kubernetes_api_of(options);
  kubernetes.service_account_folder = options.kubernetes_folder;
  kubernetes.name_space = options.kube_namespace;
  kubernetes.label_selector = options.label_selector;
  kubernetes.own_name = options.name;
  kubernetes.own_uid = options.pod_uid;
  kubernetes.port_name = options.service_port_name;
  kubernetes.default_port = listen_port(options);
  kubernetes.resolver = resolver_options(options);
  return std::make_unique<discovery::KubernetesSource>(executor, std::move(kubernetes), rng, log);
}

}  // namespace

discovery::ResolverOptions resolver_options(const Options& options) {
  discovery::ResolverOptions resolver;
  resolver.servers = options.dns_servers;
  resolver.hosts_path = options.hosts_file;
  return resolver;
}

MadeSource make_source(net::Executor executor, const Options& options, base::Rng rng, base::LogSink& log) {
  MadeSource made;
  const auto method = effective_discovery(options);
  switch (method) {
    case DiscoveryMethod::dns:
      made.source = make_dns(executor, options);
      if (options.srv_lists_founders) return made;
      break;
    case DiscoveryMethod::dns_name:
      made.source = make_dns_name(executor, options);
      return made;
    case DiscoveryMethod::file:
      made.source = make_file(executor, options, log);
      break;
    case DiscoveryMethod::kubernetes: {
      auto source = make_kubernetes(executor, options, rng, log);
      made.kubernetes = source.get();
      made.source = std::move(source);
      break;
    }
    case DiscoveryMethod::static_list:
    case DiscoveryMethod::automatic:  // no peers at all (--bootstrap-single)
      made.source = make_static(executor, options);
      return made;
  }
  auto basis = guess_basis(options);
  // With a stated count the SRV source itself asks for the ordinals below it.
  if (!basis || (method == DiscoveryMethod::dns && options.bootstrap_expect != 0)) return made;
  discovery::GuessingOptions guessing;
  guessing.basis = std::move(*basis);
  guessing.port = listen_port(options);
  guessing.only_while_unknown = method == DiscoveryMethod::kubernetes;
  guessing.resolver = resolver_options(options);
  made.source = std::make_unique<discovery::GuessingSource>(executor, std::move(made.source), std::move(guessing));
  return made;
}

std::optional<discovery::GuessBasis> guess_basis(const Options& options) {
  if (auto basis = discovery::guess_basis_of(own_hosts_entry(options).host)) return basis;
  const auto ordinal = discovery::ordinal_of(options.name);
  if (!ordinal || options.service_name.empty()) return std::nullopt;
  const auto service = resolved_service(options);
  if (!service) return std::nullopt;
  return discovery::guess_basis_of(discovery::ordinal_host(discovery::stem_of(options.name), *ordinal, *service));
}

void adopt_peers_file(Options& options, base::LogSink& log) {
  if (effective_discovery(options) != DiscoveryMethod::file) return;
  const auto text = base::read_outside_file(options.peers_file, discovery::peers_file_bytes_max);
  if (!text.problem.empty()) return;
  const auto file = discovery::parse_peers_file(text.text, listen_port(options));
  // A single founder needs the operator's consent (bootstrap_single), so the file's number does not count.
  if (options.bootstrap_expect == 0 && file.expect > 1) {
    options.bootstrap_expect = file.expect;
    log.info("discovery", "the peers file states the number of founders", {{"expect", file.expect}});
  }
  if (options.bootstrap_token.empty() && !file.token.empty()) {
    options.bootstrap_token = file.token;
    log.info("discovery", "the peers file states the token of the cluster");
  }
}

discovery::RefreshOptions refresh_options(const Options& options, bool is_fresh) {
  discovery::RefreshOptions refresh;
  const bool is_pod = !options.kubernetes_api.empty();
  if (is_pod && is_fresh && effective_discovery(options) == DiscoveryMethod::dns)
    refresh.first_delay = own_record_delay;
  return refresh;
}

std::string name_of_node(base::NodeId node) {
  // Eight digits are too many for an ordinal, even if all of them are decimal.
  constexpr std::size_t digits = 8;
  return "ww-" + base::to_hex(node).substr(0, digits);
}

bool guesses_own_address(const Options& options) {
  return effective_discovery(options) == DiscoveryMethod::dns_name && options.advertise.empty() &&
         options.pod_ip.empty() && !specific_listen_address(options);
}

// A host name if there is one, because a pod's address changes with every restart (docs/decisions/0005).
std::string advertised_address(const Options& options) {
  if (!options.advertise.empty()) return options.advertise;
  const std::uint16_t port = listen_port(options);
  const auto method = effective_discovery(options);
  if (method == DiscoveryMethod::static_list) {
    for (const std::string& peer : options.peers) {
      if (!peer.starts_with(options.name + "=")) continue;
      const auto place = base::parse_host_port(peer.substr(options.name.size() + 1), port);
      if (place) return describe(*place);
    }
  }
  if (guesses_own_address(options)) {
    if (!options.guessed_host.empty()) return place_text(options.guessed_host, port);
    return place_text(discovery::guess_own_host(discovery::interface_addresses(), {}), port);
  }
  if (method == DiscoveryMethod::dns_name && !options.pod_ip.empty()) return place_text(options.pod_ip, port);
  // The hosts file is right for this address: it has the full name, or a short one if the pod has no name in DNS.
  const auto own = own_hosts_entry(options);
  if (!options.pod_ip.empty() && own.address == options.pod_ip) {
    return place_text(discovery::guess_basis_of(own.host) ? own.host : options.pod_ip, port);
  }
  if (method == DiscoveryMethod::dns && discovery::ordinal_of(options.name)) {
    const auto ordinal = *discovery::ordinal_of(options.name);
    if (const auto service = resolved_service(options)) {
      return place_text(discovery::ordinal_host(discovery::stem_of(options.name), ordinal, *service), port);
    }
  }
  if (!options.pod_ip.empty()) return place_text(options.pod_ip, port);
  if (const auto listen = specific_listen_address(options)) return describe(*listen);
  const auto own_place = own_entry(options);
  return own_place.empty() ? place_text(options.name, port) : own_place;
}

std::string describe_place(const Options& options) {
  switch (effective_discovery(options)) {
    case DiscoveryMethod::static_list:
      return std::to_string(options.peers.size()) + " listed peers";
    case DiscoveryMethod::file:
      return "the file " + options.peers_file;
    case DiscoveryMethod::kubernetes:
      return "pods with " + options.label_selector +
             (options.kube_namespace.empty() ? std::string() : " in namespace " + options.kube_namespace) +
             ", asked of the API server " + options.kubernetes_api;
    case DiscoveryMethod::dns: {
      const auto service = resolved_service(options);
      return "the SRV record " + (service ? service->srv_name : discovery::describe(service_name(options)));
    }
    case DiscoveryMethod::dns_name:
      return "the addresses of " + options.peers_dns_name;
    case DiscoveryMethod::automatic:
      break;
  }
  return "nowhere";
}

void log_search(const Options& options, base::LogSink& log) {
  if (effective_discovery(options) == DiscoveryMethod::automatic) {
    log.info("discovery", "not looking for peers: this member is a cluster of its own (bootstrap_single)");
    return;
  }
  log.info("discovery", "looking for peers in " + describe_place(options),
           {{"method", choice_name(effective_discovery(options))}, {"because", reason_of_method(options)}});
}

discovery::KubernetesClientOptions kubernetes_api_of(const Options& options) {
  const auto api = base::parse_host_port(options.kubernetes_api, https_port);
  if (!api) throw FatalError(ExitCode::usage, "kubernetes_api: \"" + options.kubernetes_api + "\" is not host:port");
  return {.host = api->host, .port = api->port};
}

}  // namespace whitewater::options
