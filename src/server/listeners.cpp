#include "server/listeners.hpp"

#include <algorithm>

#include "discovery/small_file.hpp"
#include "net/server_tls.hpp"
#include "options/discovery_setup.hpp"
#include "server/listen_addresses.hpp"
#include "server/parts.hpp"

namespace whitewater::server {
namespace {

constexpr std::size_t silent_connection_bytes = 16UL << 10;

// Who needs TLS, and what is answered without it.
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
  if (options.refuse_plain_text) listener.accepted_plain_text = net::ListenerOptions::PlainText::of_this_machine;
  listener.is_monitoring = [](std::string_view method, std::string_view target) {
    const api::Route route = api::route(method, target, {});
    return std::holds_alternative<api::Probe>(route) || std::holds_alternative<api::MetricsPage>(route);
  };
  listener.is_open_to_all = [&parts, is_monitoring = listener.is_monitoring](std::string_view method,
                                                                             std::string_view target) {
    return is_monitoring(method, target) || (target == api::own_row_target && parts.gate->may_dial_plain());
  };
}

}  // namespace

void make_listeners(Parts& parts) {
  const auto hosts = discovery::read_small_file(parts.options.hosts_file, discovery::hosts_file_bytes_max);
  net::ListenerOptions listener;
  listener.client_connections_max = parts.options.max_connections;
  listener.clients = &parts.clients;
  // When a member has ended, its clients come to another one at once, and their first bytes a little later.
  listener.unsniffed_connections_max = std::max<std::size_t>(
      listener.unsniffed_connections_max,
      std::min(parts.options.max_connections / 4, parts.budget.reserve_bytes / silent_connection_bytes));
  listener.is_probe = [](std::string_view method, std::string_view target) {
    // An operator needs the metrics and `doctor` most when clients have taken every connection.
    const api::Route route = api::route(method, target, {});
    return api::parse_probe(method, target).has_value() || std::holds_alternative<api::MetricsPage>(route) ||
           std::holds_alternative<api::DoctorPage>(route) || target == api::own_row_target;
  };
  set_access(parts, listener);
  parts.listener = std::make_unique<net::Listener>(
      parts.executor, listen_addresses(parts.options, hosts.text),
      net::ListenerHandlers{parts.acceptor.get(), parts.http.get(), parts.http2.get()}, parts.sink, listener);
  parts.etcd_port = report_listener(*parts.listener, parts.sink);
  parts.local_door = std::make_unique<net::LocalDoor>(parts.executor, parts.node(), *parts.http, parts.sink);
}

}  // namespace whitewater::server
