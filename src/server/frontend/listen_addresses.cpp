#include "server/frontend/listen_addresses.hpp"

#include <algorithm>
#include <boost/asio/ip/address.hpp>
#include <sstream>
#include <string>

namespace whitewater::server {
namespace {

using boost::asio::ip::address;
using boost::asio::ip::address_v4;
using boost::asio::ip::address_v6;

// The kubelet's first line. With hostNetwork it says "(host network)", and the node's own file follows.
constexpr std::string_view own_network_header = "# Kubernetes-managed hosts file.";

struct HostsLine {
  address place;
  std::string names;
};

std::vector<HostsLine> lines_of(std::string_view hosts_file) {
  std::vector<HostsLine> found;
  std::istringstream lines{std::string(hosts_file)};
  for (std::string line; std::getline(lines, line);) {
    const auto end = std::min(line.find_first_of(" \t"), line.size());
    boost::system::error_code error;
    const address place = boost::asio::ip::make_address(line.substr(0, end), error);
    if (!error) found.push_back({place, line.substr(end)});
  }
  return found;
}

// The option that names an address, or that it follows from.
enum class Named : std::uint8_t { listen, peer, client, client_http, metrics };

net::PortPolicy policy_of(const options::Options& options, Named named,
                          net::Transport transport = net::Transport::either) {
  using net::Audience;
  net::PortPolicy policy{.transport = transport, .members_administer = options.peer_admin};
  policy.serves_peers = named == Named::listen || named == Named::peer;
  if (options.separate_ports) policy.audience = policy.serves_peers ? Audience::members : Audience::clients;
  if (named == Named::peer) policy.audience = Audience::members;
  if (named == Named::metrics) policy.audience = Audience::monitoring;
  if (named == Named::client_http) policy.api = net::ClientApi::http;
  if (named == Named::client && !options.listen_client_http.empty()) policy.api = net::ClientApi::grpc;
  if (options.refuse_plain_text) {
    policy.plain_clients = options.trust_loopback ? net::PlainText::of_this_machine : net::PlainText::of_nobody;
  }
  return policy;
}

std::vector<net::ListenAddress> stated_addresses(const options::Options& options) {
  std::vector<net::ListenAddress> addresses;
  const auto add = [&](Named named, const std::vector<std::string>& texts) {
    for (const std::string& text : texts) {
      const net::ListenUrl url = net::split_listen_url(text);
      addresses.push_back({.endpoint = url.is_file ? net::Endpoint() : net::parse_listen_address(url.place),
                           .policy = policy_of(options, named, url.transport),
                           .socket_file = std::string(url.is_file ? url.place : "")});
    }
  };
  add(Named::listen, {options.listen});
  add(Named::peer, options.listen_peer);
  add(Named::client, options.listen_client);
  add(Named::client_http, options.listen_client_http);
  add(Named::metrics, options.listen_metrics);
  return addresses;
}

}  // namespace

std::vector<address> addresses_of_pod(std::string_view hosts_file, const address& pod_ip) {
  if (hosts_file.substr(0, hosts_file.find_first_of("\r\n")) != own_network_header) return {};
  const std::vector<HostsLine> lines = lines_of(hosts_file);
  // A member that a person started by hand inside a pod has another POD_IP than the pod.
  const auto own = std::ranges::find(lines, pod_ip, &HostsLine::place);
  if (own == lines.end()) return {};
  std::vector<address> addresses;
  for (const HostsLine& line : lines) {
    if (line.names == own->names) addresses.push_back(line.place);
  }
  return addresses;
}

std::vector<net::ListenAddress> listen_addresses(const options::Options& options, std::string_view hosts_file) {
  std::vector<net::ListenAddress> addresses = stated_addresses(options);
  if (!options.is_listen_derived || options.pod_ip.empty()) return addresses;

  const net::Endpoint own = addresses.front().endpoint;
  const auto add_endpoint = [&](const net::Endpoint& endpoint, const net::PortPolicy& policy) {
    if (std::ranges::find(addresses, endpoint, &net::ListenAddress::endpoint) != addresses.end()) return;
    addresses.push_back({.endpoint = endpoint, .policy = policy, .is_optional = true});
  };
  const auto add = [&](const address& place, bool serves_peers) {
    net::PortPolicy policy = policy_of(options, Named::listen);
    policy.serves_peers = serves_peers;
    add_endpoint({place, own.port()}, policy);
  };
  const std::vector<address> of_pod = addresses_of_pod(hosts_file, own.address());
  for (const address& place : of_pod) add(place, true);
  const bool has_etcd_port =
      std::ranges::any_of(addresses, [](const auto& one) { return one.endpoint.port() == etcd_port; });
  // It must not be a way around what the operator has stated for clients.
  const bool is_strict = options.separate_ports || std::ranges::any_of(addresses, [](const auto& one) {
                           return one.policy.transport == net::Transport::tls;
                         });
  if (!has_etcd_port && !is_strict) {
    // Not on a node's own network: there it may be open to more than the clients, and others may want it.
    for (const address& place : of_pod) add_endpoint({place, etcd_port}, policy_of(options, Named::client));
    // A standby's source may have that port, and needs it back when it restarts.
    if (own.address().is_loopback() && options.source_endpoints.empty())
      add_endpoint({own.address(), etcd_port}, policy_of(options, Named::client));
  }
  const bool is_localhost = own.address() == address_v4::loopback() || own.address() == address_v6::loopback();
  if (of_pod.empty() && !is_localhost) return addresses;
  // "localhost" means both families. The loopback of a pod serves no peers: only forwarded ports and the pod's own
  // processes reach it, never another member.
  add(address_v4::loopback(), is_localhost);
  add(address_v6::loopback(), is_localhost);
  return addresses;
}

status::DoctorInput::EtcdPort report_listener(const net::Listener& listener, base::LogSink& sink) {
  const auto join = [](std::string& list, const std::string& text) { list += (list.empty() ? "" : ", ") + text; };
  status::DoctorInput::EtcdPort port;
  for (const net::Endpoint& endpoint : listener.endpoints()) {
    if (endpoint.port() == etcd_port) join(port.open_at, net::describe(endpoint));
  }
  std::string refused;
  for (const net::RefusedAddress& one : listener.refused()) {
    if (one.endpoint.port() == etcd_port) {
      join(port.reason, net::describe(one.endpoint) + ": " + one.reason);
    } else if (!one.is_missing_here) {
      join(refused, net::describe(one.endpoint) + ": " + one.reason);
    }
  }
  if (!refused.empty()) {
    sink.warn("net", "cannot listen on some addresses, which port-forwards and probes may use: " + refused +
                         ". The other addresses work");
  }
  if (port.open_at.empty() && port.reason.empty()) {
    port.reason =
        "this member has no network of its own, or its addresses are stated; --listen-client ADDRESS:2379 opens it";
  }
  sink.info("net", port.open_at.empty() ? "etcd's port 2379 is not open: " + port.reason
                                        : "etcd's port is open at " + port.open_at);
  return port;
}

}  // namespace whitewater::server
