#include "server/listeners.hpp"

#include <algorithm>

#include "base/small_file.hpp"
#include "net/server_tls.hpp"
#include "options/discovery_setup.hpp"
#include "server/listen_addresses.hpp"
#include "server/parts.hpp"

namespace whitewater::server {
namespace {

constexpr std::size_t silent_connection_bytes = 16UL << 10;

net::Page page_of(const Parts& parts, std::string_view method, std::string_view target) {
  if (target == status::own_row_target && parts.gate->may_dial_plain()) return net::Page::open_row;
  if (target == "/version") return net::Page::version;
  const status::Route route = status::route(method, target, {});
  if (status::leads_to<status::Probe, status::MetricsPage>(route)) {
    return net::Page::monitoring;
  }
  const bool is_of_members =
      status::leads_to<status::MemberTablePage, status::ClosureRequest>(route);
  return is_of_members ? net::Page::of_members : net::Page::other;
}

void set_access(Parts& parts, net::ListenerOptions& listener) {
  const options::Options& options = parts.options;
  const options::TlsFiles files{options.cert_file, options.key_file, options.trusted_ca_file, options.client_crl_file};
  if (!files.empty()) {
    const net::ServerTlsRules rules{options.tls_min_version, options.tls_max_version, options.cipher_suites,
                                    options.client_cert_allowed_hostname};
    const auto make = [rules](const net::TlsTexts& texts) { return net::make_server_tls(texts, rules); };
    parts.client_tls = std::make_unique<WatchedTls>("clients", files, make, parts.sink);
    listener.tls = [&parts] { return parts.client_tls->context(); };
  }
  if (parts.gate->tls()) listener.member_tls = [&parts] { return parts.gate->tls(); };
  listener.page_of = [&parts](std::string_view method, std::string_view target) {
    return page_of(parts, method, target);
  };
}

}  // namespace

void make_listeners(Parts& parts) {
  const auto hosts = base::read_small_file(parts.options.hosts_file, discovery::hosts_file_bytes_max);
  net::ListenerOptions listener;
  listener.client_connections_max = parts.options.max_connections;
  listener.clients = &parts.clients;
  // When a member has ended, its clients come to another one at once, and their first bytes a little later.
  listener.unsniffed_connections_max = std::max<std::size_t>(
      listener.unsniffed_connections_max,
      std::min(parts.options.max_connections / 4, parts.budget.reserve_bytes / silent_connection_bytes));
  listener.is_probe = [](std::string_view method, std::string_view target) {
    // An operator needs the metrics and `doctor` most when clients have taken every connection.
    const status::Route route = status::route(method, target, {});
    return status::parse_probe(method, target).has_value() || status::leads_to<status::MetricsPage, status::DoctorPage>(route) || target == status::own_row_target;
  };
  set_access(parts, listener);
  parts.listener = std::make_unique<net::Listener>(
      parts.executor, listen_addresses(parts.options, hosts.text),
      net::ListenerHandlers{parts.acceptor.get(), parts.http.get(), parts.http2.get()}, parts.sink, listener);
  parts.etcd_port = report_listener(*parts.listener, parts.sink);
  // The finding would send etcd's clients to the members' address.
  if (parts.options.separate_ports) parts.etcd_port.reason.clear();
  parts.local_door = std::make_unique<net::LocalDoor>(parts.executor, parts.node(), *parts.http, parts.sink);
}

std::vector<status::DoctorInput::Listener> listener_facts(const Parts& parts) {
  const net::PortCredentials credentials{.has_client_tls = parts.client_tls != nullptr,
                                         .asks_client_certificate = !parts.options.trusted_ca_file.empty(),
                                         .has_member_tls = parts.gate->tls() != nullptr,
                                         .accepts_plain_peers = parts.gate->may_dial_plain()};
  std::vector<status::DoctorInput::Listener> facts;
  for (const net::ListenAddress& address : parts.listener->addresses()) {
    // A socket file is guarded by its permissions.
    const bool is_plain =
        net::plain_clients_of(address.policy) != net::PlainText::of_nobody && address.socket_file.empty();
    facts.push_back(
        {describe(address), describe(address.policy, credentials), credentials.asks_client_certificate && is_plain});
  }
  return facts;
}

}  // namespace whitewater::server
