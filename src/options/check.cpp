#include "options/check.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "base/text.hpp"
#include "base/url.hpp"
#include "core/types.hpp"
#include "discovery/candidate.hpp"
#include "options/as_etcd.hpp"
#include "options/auth_token.hpp"
#include "options/check_listeners.hpp"
#include "options/choices.hpp"
#include "options/memory_budget.hpp"
#include "options/open_files.hpp"
#include "options/retention.hpp"
#include "options/source.hpp"
#include "options/value.hpp"

namespace whitewater::options {
namespace {

// A cluster of two members needs both for a majority, so a single failure stops it.
constexpr std::uint64_t majority_of_one_pair = 2;

bool is_given(const LoadedOptions& loaded, std::string_view name) {
  const auto source = loaded.sources.find(name);
  return source != loaded.sources.end() && source->second > OptionSource::derived;
}

void mark_derived(LoadedOptions& loaded, std::string_view name) { loaded.sources[name] = OptionSource::derived; }

void fit_connections_to_files(const OptionInputs& inputs, LoadedOptions& loaded) {
  const std::uint64_t fitting = share_open_files(inputs.open_files).client_connections;
  if (inputs.open_files == 0 || loaded.options.max_connections <= fitting) return;
  loaded.warnings.push_back("max_connections: is " + std::to_string(fitting) + ", because this process may open only " +
                            std::to_string(inputs.open_files) +
                            " files. For more, raise that limit: ulimit -Hn, or LimitNOFILE under systemd");
  loaded.options.max_connections = fitting;
  mark_derived(loaded, "max_connections");
}

void check_address(const std::string& option, const std::string& value, std::vector<std::string>& errors) {
  if (!base::parse_host_port(value))
    errors.push_back(option + ": \"" + value + "\" is not host:port (IPv6: [address]:port)");
}

void check_addresses(const Options& options, std::vector<std::string>& errors) {
  check_listeners(options, errors);
  if (!options.advertise.empty()) check_address("advertise", options.advertise, errors);
  if (options.advertise.size() > core::member_name_bytes_max) {
    errors.push_back("advertise: longer than " + std::to_string(core::member_name_bytes_max) + " bytes with its port");
  }
  for (const auto& server : options.dns_servers) {
    const auto place = base::parse_host_port(server, 53);
    if (!place || !base::is_ip_literal(place->host))
      errors.push_back("dns_servers: \"" + server + "\" is not address:port");
  }
}

// Checks that each entry of `peers` has the form "name=host:port", that no name or address appears twice, and that a
// static list includes this member.
void check_peers(const Options& options, std::vector<std::string>& errors) {
  std::set<std::string, std::less<>> names;
  std::map<std::string, std::string> owners;  // Maps each address to the name of the peer that has it.
  for (const auto& peer : options.peers) {
    const auto equals = peer.find('=');
    const bool is_pair = equals != std::string::npos && equals > 0;
    if (!is_pair || !base::parse_host_port(std::string_view(peer).substr(equals + 1), base::raft_port_default)) {
      errors.push_back("peers: \"" + peer + "\" is not name=host:port");
      continue;
    }
    if (effective_discovery(options) == DiscoveryMethod::static_list &&
        !base::is_member_name_valid(base::trimmed(peer.substr(0, equals)))) {
      errors.push_back("peers: the name \"" + peer.substr(0, equals) +
                       "\" may hold only letters, digits, '-', '_' and '.'");
    }
    const auto place = base::parse_host_port(std::string_view(peer).substr(equals + 1), base::raft_port_default);
    const auto [other, is_new] = owners.emplace(describe(*place), peer.substr(0, equals));
    if (!is_new && other->second != peer.substr(0, equals)) {
      errors.push_back("peers: " + other->second + " and " + peer.substr(0, equals) + " have the same address, " +
                       other->first);
    }
    if (!names.insert(peer.substr(0, equals)).second) {
      errors.push_back("peers: \"" + peer.substr(0, equals) + "\" is listed twice");
    }
  }
  if (options.peers.size() > core::configuration_members_max) {
    errors.push_back("peers: more than " + std::to_string(core::configuration_members_max) + " members");
  }
  if (effective_discovery(options) == DiscoveryMethod::static_list && !names.empty() && !names.contains(options.name)) {
    errors.push_back("peers: this member's own name \"" + options.name + "\" is not in the list; set --name or add it");
  }
}

bool is_dns_label(std::string_view text) {
  constexpr std::size_t label_bytes_max = 63;
  if (text.empty() || text.size() > label_bytes_max) return false;
  return std::all_of(text.begin(), text.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_';
  });
}

void check_label(const std::string& option, const std::string& value, std::vector<std::string>& errors) {
  if (value.empty() || is_dns_label(value)) return;
  errors.push_back(option + ": \"" + value + "\" is not a DNS label (at most 63 letters, digits, '-' and '_')");
}

// Returns whether `text` is a DNS name: "service", "service.namespace", or a fully qualified name with an optional
// trailing dot.
bool is_dns_name(std::string_view text) {
  if (text.ends_with('.')) text.remove_suffix(1);
  while (true) {
    const auto dot = text.find('.');
    if (!is_dns_label(text.substr(0, dot))) return false;
    if (dot == std::string_view::npos) return true;
    text.remove_prefix(dot + 1);
  }
}

void check_dns_name(const Options& options, std::vector<std::string>& errors) {
  const auto name = base::parse_host_port(options.peers_dns_name, base::raft_port_default);
  if (options.peers_dns_name.empty()) {
    errors.emplace_back("discovery: dns-name needs --peers-dns-name, the name whose addresses are the members");
  } else if (!name || base::is_ip_literal(name->host)) {
    errors.push_back("peers_dns_name: \"" + options.peers_dns_name +
                     "\" is not one DNS name, as HOST or HOST:PORT. Addresses and lists belong in --peers");
  }
  // With dns-name discovery, a new member sees only a list of addresses, and cannot tell whether it is meant to
  // bootstrap alone. So reject bootstrap_single and require a bootstrap_expect of at least 2. Otherwise the new members
  // could bootstrap several clusters.
  if (options.bootstrap_single) {
    errors.emplace_back(
        "bootstrap_single: with peers_dns_name every new member could found a cluster of its own. "
        "Leave it out and set --bootstrap-expect 3; for a cluster of one leave out --peers-dns-name");
  } else if (options.bootstrap_expect < 2 && !options.join_only) {
    errors.emplace_back(
        "peers_dns_name: needs the number of members that found the cluster, at least 2. Set "
        "--bootstrap-expect 3 (WHITEWATER_BOOTSTRAP_EXPECT), or --join-only if the cluster exists");
  }
}

void check_discovery(const LoadedOptions& loaded, std::vector<std::string>& errors) {
  const Options& options = loaded.options;
  check_label("namespace", options.kube_namespace, errors);
  if (!options.kubernetes_api.empty()) check_address("kubernetes_api", options.kubernetes_api, errors);
  switch (effective_discovery(options)) {
    case DiscoveryMethod::dns:
      if (options.service_name.empty()) {
        errors.emplace_back("discovery: dns needs SERVICE_NAME (or --service-name), the headless service's name");
        return;
      }
      if (!is_dns_name(options.service_name)) {
        errors.push_back("service_name: \"" + options.service_name + "\" is not a DNS name");
      }
      if (!is_dns_label(options.service_port_name)) {
        errors.push_back("service_port_name: \"" + options.service_port_name + "\" is not a DNS label");
      }
      break;
    case DiscoveryMethod::dns_name:
      check_dns_name(options, errors);
      break;
    case DiscoveryMethod::file:
      if (options.peers_file.empty()) {
        errors.emplace_back("discovery: file needs PEERS_FILE (or --peers-file), the file that names the peers");
      }
      break;
    case DiscoveryMethod::kubernetes:
      if (options.label_selector.empty()) {
        errors.emplace_back(
            "discovery: kubernetes needs LABEL_SELECTOR (or --label-selector), for example app=whitewater");
      }
      if (options.kubernetes_api.empty()) {
        errors.emplace_back(
            "discovery: kubernetes needs the address of the API server: KUBERNETES_SERVICE_HOST is not set, so this is "
            "no pod; --kubernetes-api host:port names it");
      }
      break;
    case DiscoveryMethod::static_list:
      if (options.discovery == DiscoveryMethod::static_list && options.peers.empty() && !options.bootstrap_single) {
        errors.emplace_back("discovery: static needs peers (--peers name=host:port,...)");
      }
      break;
    case DiscoveryMethod::automatic:
      if (!options.bootstrap_single) {
        errors.emplace_back(
            "no way to find peers: set SERVICE_NAME (DNS), LABEL_SELECTOR (Kubernetes API), PEERS_FILE, --peers-dns-name, or --peers "
            "name=host:port,... or, for a cluster of one, --bootstrap-single. To try it out: --dev");
      }
      break;
  }
}

void check_bootstrap(LoadedOptions& loaded) {
  const Options& options = loaded.options;
  auto& errors = loaded.errors;
  const bool may_be_single = effective_discovery(options) != DiscoveryMethod::dns_name;
  if (options.bootstrap_expect == 1 && !options.bootstrap_single && may_be_single) {
    errors.emplace_back(
        "bootstrap_expect: 1 founds a cluster of this member alone; if that is meant, add --bootstrap-single");
  }
  if (options.bootstrap_single && options.bootstrap_expect > 1) {
    errors.push_back("bootstrap_single: contradicts bootstrap_expect=" + std::to_string(options.bootstrap_expect));
  }
  const bool is_static = effective_discovery(options) == DiscoveryMethod::static_list;
  if (is_static && !options.peers.empty() && options.bootstrap_expect > options.peers.size()) {
    errors.push_back("bootstrap_expect: " + std::to_string(options.bootstrap_expect) +
                     " members can never agree when " + std::to_string(options.peers.size()) + " peers are listed");
  }
  if (options.dev && effective_discovery(options) != DiscoveryMethod::automatic) {
    errors.emplace_back("dev: runs one member alone. For a cluster leave it out; else leave out peers and discovery");
  } else if (options.bootstrap_single && is_static && options.peers.size() > 1) {
    loaded.warnings.emplace_back(
        "bootstrap_single: each of the peers that has it may found a cluster of its own. Leave it out, so that they found one together");
  }
  if (options.bootstrap_expect == 1 && options.join_only && !may_be_single) {
    errors.emplace_back("bootstrap_expect: 1 is not possible with peers_dns_name; beside --join-only leave it out");
  }
  if (options.bootstrap_expect == majority_of_one_pair) {
    loaded.warnings.emplace_back("bootstrap_expect: 2 members survive no failure; 3 survive one");
  }
}

void check_times(const LoadedOptions& loaded, std::vector<std::string>& errors) {
  const Options& options = loaded.options;
  // A follower must be able to miss one heartbeat without starting an election.
  if (options.heartbeat_interval_ms * 2 >= options.election_timeout_ms) {
    // The error message should name an option that the operator has set. If election_timeout_ms is unset, it was
    // derived automatically and capped at request_timeout_ms. That cap is then what made it too short.
    const std::string limit = is_given(loaded, "election_timeout_ms") ? "election_timeout_ms" : "request_timeout_ms";
    errors.push_back("heartbeat_interval_ms: " + std::to_string(options.heartbeat_interval_ms) +
                     " must be less than half of " + limit + " (" + std::to_string(options.election_timeout_ms) + ")");
  }
  if (options.request_timeout_ms < options.election_timeout_ms) {
    errors.push_back("request_timeout_ms: " + std::to_string(options.request_timeout_ms) +
                     " must not be less than election_timeout_ms (" + std::to_string(options.election_timeout_ms) +
                     "), or every election fails the requests that it delays");
  }
}

// Derives the timeouts and intervals that the operator has not set from the ones that the operator has set. The
// election timeout keeps its default whenever possible, because lease reads need the same value on all members,
// including members that run an earlier version.
void derive_times(LoadedOptions& loaded) {
  constexpr std::uint64_t heartbeats_per_election = 10;
  constexpr std::uint64_t election_timeout_ms_max = 60'000;
  // As in etcd, a request gets this much time for queueing and disk I/O, plus two election timeouts.
  constexpr std::uint64_t request_work_ms = 5000;
  Options& options = loaded.options;
  const auto derive = [&](std::string_view name, std::uint64_t& option, std::uint64_t value) {
    if (is_given(loaded, name) || option == value) return false;
    option = value;
    mark_derived(loaded, name);
    return true;
  };
  const std::uint64_t& election = options.election_timeout_ms;
  std::uint64_t fitting = election;
  std::string cause;
  if (options.heartbeat_interval_ms * 2 >= fitting) {
    fitting = std::min(options.heartbeat_interval_ms * heartbeats_per_election, election_timeout_ms_max);
    cause = "heartbeat_interval_ms";
  }
  if (is_given(loaded, "request_timeout_ms") && options.request_timeout_ms < fitting) {
    fitting = options.request_timeout_ms;
    cause = "request_timeout_ms";
  }
  if (derive("election_timeout_ms", options.election_timeout_ms, fitting)) {
    loaded.warnings.push_back("election_timeout_ms: is " + std::to_string(election) + ", to fit " + cause +
                              ". It should be the same on every member, so better state it");
  }
  if (options.heartbeat_interval_ms * 2 >= election) {
    derive("heartbeat_interval_ms", options.heartbeat_interval_ms, election / heartbeats_per_election);
  }
  derive("request_timeout_ms", options.request_timeout_ms,
         std::max(options.request_timeout_ms, request_work_ms + 2 * election));
  // A long election timeout means that the operator expects long pauses. Raise the defaults of these two timeouts to
  // match, so that such a pause does not count as a stalled disk or a dead member.
  derive("disk_stall_ms", options.disk_stall_ms, std::max(options.disk_stall_ms, election));
  derive("replace_after_ms", options.replace_after_ms, std::max(options.replace_after_ms, 2 * election));
}

void check_sizes(const Options& options, std::vector<std::string>& errors) {
  constexpr std::uint64_t segments_min = 2;    // The log needs one segment to write to while it releases another.
  constexpr std::uint64_t block_bytes = 4096;  // The log is written in blocks of this size.
  if (options.log_segment_bytes % block_bytes != 0) {
    errors.push_back("log_segment_bytes: " + std::to_string(options.log_segment_bytes) + " is not a multiple of 4KiB");
  }
  if (options.log_budget_bytes < segments_min * options.log_segment_bytes) {
    errors.push_back("log_budget_bytes: " + format_bytes(options.log_budget_bytes) +
                     " must hold at least two segments of " + format_bytes(options.log_segment_bytes));
  }
}

void check_request_limit(const Options& options, std::vector<std::string>& errors) {
  if (options.max_request_bytes <= ordinary_request_bytes_max) return;
  const std::string needs = "max_request_bytes: " + format_bytes(options.max_request_bytes) + " needs ";
  const std::uint64_t memory_bytes = options.max_request_bytes * memory_bytes_per_request_byte;
  const std::uint64_t queue_bytes = options.max_request_bytes / 2 * 3;
  if (options.memory_bytes != 0 && options.memory_bytes < memory_bytes) {
    errors.push_back(needs + format_bytes(memory_bytes) + " of memory, and this member has " +
                     format_bytes(options.memory_bytes) + "; give it more, or lower the limit");
  } else if (options.proposal_queue_bytes < queue_bytes) {
    errors.push_back(needs + "a proposal_queue_bytes of " + format_bytes(queue_bytes));
  }
}

void check_advertised_urls(const std::string& option, const std::vector<std::string>& urls, bool takes_sockets,
                           std::vector<std::string>& errors) {
  if (!base::fit_url_limits(urls)) {
    errors.push_back(option + ": more than " + std::to_string(base::urls_max) + " URLs, or more than " +
                     std::to_string(base::urls_bytes_max) + " bytes");
  }
  for (const std::string& url : urls) {
    if (takes_sockets && (url.starts_with("unix://") || url.starts_with("unixs://"))) continue;
    if (base::has_scheme(url) && base::address_of_url(url)) continue;
    errors.push_back(option + ": \"" + url + "\" is not http://HOST:PORT or https://HOST:PORT");
  }
}

void check_retention(const Options& options, std::vector<std::string>& errors) {
  if (retention_of(options)) return;
  errors.push_back(
      "auto_compaction_retention: \"" + options.auto_compaction_retention + "\" is not " +
      (options.auto_compaction_mode == CompactionMode::revision
           ? "a number of revisions; for a time set auto_compaction_mode to periodic"
           : "a time from 1ms to " + std::to_string(retention_hours_max) + "h: 30m, 1h30m, or a number of hours"));
}

}  // namespace

DiscoveryMethod effective_discovery(const Options& options) {
  if (options.discovery != DiscoveryMethod::automatic) return options.discovery;
  const auto usable = usable_methods(options);
  return usable.empty() ? DiscoveryMethod::automatic : usable.front();
}

std::vector<DiscoveryMethod> usable_methods(const Options& options) {
  std::vector<DiscoveryMethod> methods;
  if (!options.peers.empty()) methods.push_back(DiscoveryMethod::static_list);
  if (!options.peers_file.empty()) methods.push_back(DiscoveryMethod::file);
  if (!options.label_selector.empty()) methods.push_back(DiscoveryMethod::kubernetes);
  if (!options.service_name.empty()) methods.push_back(DiscoveryMethod::dns);
  if (!options.peers_dns_name.empty()) methods.push_back(DiscoveryMethod::dns_name);
  return methods;
}

std::string reason_of_method(const Options& options) {
  const auto method = effective_discovery(options);
  if (options.discovery != DiscoveryMethod::automatic) {
    return "discovery is set to " + std::string(choice_name(options.discovery));
  }
  std::string reason;
  switch (method) {
    case DiscoveryMethod::static_list:
      reason = "peers are listed";
      break;
    case DiscoveryMethod::file:
      reason = "PEERS_FILE is set";
      break;
    case DiscoveryMethod::kubernetes:
      reason = "LABEL_SELECTOR is set";
      break;
    case DiscoveryMethod::dns:
      reason = "SERVICE_NAME is set";
      break;
    case DiscoveryMethod::dns_name:
      reason = "peers_dns_name is set";
      break;
    case DiscoveryMethod::automatic:
      return "nothing says how to find peers";
  }
  std::string others;
  for (const auto other : usable_methods(options)) {
    if (other != method) others.append(others.empty() ? "" : ", ").append(choice_name(other));
  }
  if (!others.empty()) reason.append("; not used: ").append(others).append(" (--discovery chooses)");
  return reason;
}

namespace {

// Returns the value of an environment variable, or an empty string if it is not set.
std::string variable_of(const OptionInputs& inputs, const char* name) {
  const auto variable = inputs.environment.find(name);
  return variable == inputs.environment.end() ? std::string() : variable->second;
}

std::string dev_data_dir(const OptionInputs& inputs) {
  const std::string folder = "whitewater/dev";
  const std::string state = variable_of(inputs, "XDG_STATE_HOME");
  if (state.starts_with('/')) return state + '/' + folder;
  const std::string home = variable_of(inputs, "HOME");
  return home.starts_with('/') ? home + "/.local/state/" + folder : "whitewater-dev";
}

// Sets the defaults for --dev, and ignores POD_IP and the discovery variables such as SERVICE_NAME. A developer's shell
// may set those for other programs, and they must not expose this member to the network or make it join a cluster.
void derive_dev_defaults(const OptionInputs& inputs, LoadedOptions& loaded) {
  Options& options = loaded.options;
  const auto derive = [&](std::string_view name, auto& option, auto value) {
    if (is_given(loaded, name)) return;
    option = std::move(value);
    mark_derived(loaded, name);
  };
  for (const OptionRow& row : option_table()) {
    const bool is_ignored = row.name == "pod_ip" || row.group == "Discovery";
    if (!is_ignored || loaded.sources[row.name] != OptionSource::environment) continue;
    copy_value(row, Options(), options);
    mark_derived(loaded, row.name);
  }
  if (options.listen.empty()) derive("pod_ip", options.pod_ip, "127.0.0.1");
  derive("name", options.name, "dev");
  derive("data_dir", options.data_dir, dev_data_dir(inputs));
  derive("bootstrap_single", options.bootstrap_single, true);
}

// Returns the host:port of the Kubernetes API server, from the environment variables that every pod gets. Kubernetes
// gives an IPv6 address without brackets, so they are added here.
std::string in_cluster_api(const OptionInputs& inputs) {
  const std::string host = variable_of(inputs, "KUBERNETES_SERVICE_HOST");
  if (host.empty()) return {};
  std::string port = variable_of(inputs, "KUBERNETES_SERVICE_PORT_HTTPS");
  if (port.empty()) port = variable_of(inputs, "KUBERNETES_SERVICE_PORT");
  if (port.empty()) port = "443";
  const bool needs_brackets = host.find(':') != std::string::npos && host.front() != '[';
  return (needs_brackets ? "[" + host + "]" : host) + ":" + port;
}

void check_tls(const Options& options, std::vector<std::string>& errors) {
  const auto needs = [&](bool is_set, const auto& other, std::string text) {
    if (is_set && other.empty()) errors.push_back(std::move(text));
  };
  needs(!options.cert_file.empty(), options.key_file, "cert_file: needs key_file, the certificate's private key");
  needs(!options.key_file.empty(), options.cert_file, "key_file: needs cert_file, the certificate that it belongs to");
  needs(!options.trusted_ca_file.empty(), options.cert_file,
        "trusted_ca_file: needs cert_file and key_file, because clients show certificates only to a server with one");
  needs(!options.client_crl_file.empty(), options.trusted_ca_file,
        "client_crl_file: needs trusted_ca_file, the authorities that withdrew the certificates");
  const std::string& oldest = options.tls_min_version;
  const std::string& newest = options.tls_max_version;
  const auto is_version = [](const std::string& text) { return text == "TLS1.2" || text == "TLS1.3"; };
  if (!is_version(oldest)) errors.push_back("tls_min_version: \"" + oldest + "\" is not TLS1.2 or TLS1.3");
  if (!newest.empty() && !is_version(newest)) {
    errors.push_back("tls_max_version: \"" + newest + "\" is not TLS1.2 or TLS1.3");
  } else if (!newest.empty() && newest < oldest) {
    errors.push_back("tls_max_version: older than tls_min_version, so no version is left");
  }
  if (!options.cipher_suites.empty() && oldest == "TLS1.3") {
    errors.emplace_back("cipher_suites: are for TLS1.2, which tls_min_version leaves out");
  }
  needs(options.refuse_plain_text, options.cert_file,
        "refuse_plain_text: needs cert_file and key_file, else no client could connect");
  needs(options.client_cert_auth, options.trusted_ca_file,
        "client_cert_auth: needs trusted_ca_file, the authorities of the clients");
  needs(!options.client_cert_allowed_hostname.empty(), options.trusted_ca_file,
        "client_cert_allowed_hostname: needs trusted_ca_file, the authorities of the clients");

  const bool has_certificate = !options.peer_cert_file.empty();
  needs(has_certificate, options.peer_key_file, "peer_cert_file: needs peer_key_file, the certificate's private key");
  needs(has_certificate, options.peer_trusted_ca_file,
        "peer_cert_file: needs peer_trusted_ca_file, the authorities of the other members");
  const auto needs_certificate = [&](const std::string& name, const auto& value) {
    needs(!value.empty(), options.peer_cert_file, name + ": needs peer_cert_file, the certificate of this member");
  };
  needs_certificate("peer_key_file", options.peer_key_file);
  needs_certificate("peer_trusted_ca_file", options.peer_trusted_ca_file);
  needs_certificate("peer_client_cert_file", options.peer_client_cert_file);
  if (options.peer_client_cert_file.empty() != options.peer_client_key_file.empty()) {
    errors.emplace_back("peer_client_cert_file and peer_client_key_file: give both, or neither");
  }
  needs_certificate("peer_crl_file", options.peer_crl_file);
  needs_certificate("peer_cert_allowed_cn", options.peer_cert_allowed_cn);
  needs_certificate("peer_cert_allowed_hostname", options.peer_cert_allowed_hostname);
  needs(options.peer_refuse_plain_text && !has_certificate, options.peer_secret_file,
        "peer_refuse_plain_text: needs peer_secret_file or peer_cert_file, else no member could connect");
  if (const auto token = parse_auth_token(options.auth_token); !token) errors.push_back("auth_token: " + token.error());
}

}  // namespace

void derive_defaults(const OptionInputs& inputs, LoadedOptions& loaded) {
  Options& options = loaded.options;
  if (options.dev) derive_dev_defaults(inputs, loaded);
  if (options.name.empty()) {
    // A pod's host name may be fully qualified; its first label is the pod's name.
    options.name = inputs.host_name.substr(0, inputs.host_name.find('.'));
    options.is_named_by_disk = effective_discovery(options) == DiscoveryMethod::dns_name;
    mark_derived(loaded, "name");
  }
  if (options.listen.empty()) {
    options.listen = describe(base::HostPort{options.pod_ip.empty() ? "::" : options.pod_ip, base::raft_port_default});
    options.is_listen_derived = true;
    mark_derived(loaded, "listen");
  }
  complete_listen_addresses(options);
  if (options.kubernetes_api.empty()) {
    options.kubernetes_api = in_cluster_api(inputs);
    if (!options.kubernetes_api.empty()) mark_derived(loaded, "kubernetes_api");
  }
  if (options.bootstrap_expect == 0 && !is_given(loaded, "bootstrap_expect")) {
    if (options.bootstrap_single) {
      options.bootstrap_expect = 1;
      mark_derived(loaded, "bootstrap_expect");
    } else if (effective_discovery(options) == DiscoveryMethod::static_list && options.peers.size() > 1) {
      options.bootstrap_expect = options.peers.size();
      mark_derived(loaded, "bootstrap_expect");
    }
  }
  if (options.memory_bytes == 0 && inputs.memory_bytes != 0) {
    options.memory_bytes = inputs.memory_bytes;
    mark_derived(loaded, "memory_bytes");
  }
  if (const std::uint64_t threads = default_network_threads(inputs.cores, options.memory_bytes);
      threads > 0 && !is_given(loaded, "network_threads")) {
    options.network_threads = threads;
    mark_derived(loaded, "network_threads");
  }
  const std::uint64_t proposals_bytes = share_memory(options.memory_bytes).proposals_bytes;
  if (proposals_bytes < options.proposal_queue_bytes && !is_given(loaded, "proposal_queue_bytes")) {
    options.proposal_queue_bytes = proposals_bytes;
    mark_derived(loaded, "proposal_queue_bytes");
  }
  const std::uint64_t connections = fitting_connections(options.memory_bytes, inputs.open_files);
  if (connections > options.max_connections && !is_given(loaded, "max_connections")) {
    options.max_connections = connections;
    mark_derived(loaded, "max_connections");
  }
  fit_connections_to_files(inputs, loaded);
  if (options.log_format == LogFormatChoice::automatic) {
    options.log_format = inputs.stderr_is_terminal ? LogFormatChoice::text : LogFormatChoice::json;
    mark_derived(loaded, "log_format");
  }
  derive_times(loaded);
  if (is_started_as_etcd(inputs)) fit_to_etcd(inputs, loaded);
}

void check_options(LoadedOptions& loaded) {
  const Options& options = loaded.options;
  auto& errors = loaded.errors;
  if (options.name.empty()) errors.emplace_back("name: this machine has no host name; set POD_NAME or --name");
  if (options.name.size() > core::member_name_bytes_max) errors.emplace_back("name: longer than 253 bytes");
  if (options.name.find_first_of("=, \t\r\n\"") != std::string::npos) {
    errors.push_back("name: \"" + options.name + "\" holds a blank, a quote, '=' or ','");
  }
  if (options.data_dir.empty()) errors.emplace_back("data_dir: must not be empty");
  if (options.zone.size() > core::member_name_bytes_max) errors.emplace_back("zone: longer than 253 bytes");
  if (options.node_name.size() > core::member_name_bytes_max) errors.emplace_back("node_name: longer than 253 bytes");
  check_addresses(options, errors);
  check_tls(options, errors);
  check_peers(options, errors);
  check_discovery(loaded, errors);
  check_bootstrap(loaded);
  check_label("moved_from", options.moved_from, errors);
  check_label("copy_as", options.copy_as, errors);
  check_times(loaded, errors);
  check_sizes(options, errors);
  check_request_limit(options, errors);
  check_advertised_urls("advertise_client_urls", options.advertise_client_urls, true, errors);
  check_advertised_urls("advertise_peer_urls", options.advertise_peer_urls, false, errors);
  check_retention(options, errors);
  check_source(options, errors);
}

}  // namespace whitewater::options
