#include "options/check_listeners.hpp"

#include <algorithm>
#include <optional>

#include "discovery/candidate.hpp"
#include "net/listen_url.hpp"

namespace whitewater::options {
namespace {

// Returns whether two listen addresses conflict, because a socket bound to one would also accept the other's
// connections. "[::]" covers every address, and 0.0.0.0 covers every IPv4 address.
bool overlap(const base::HostPort& a, const base::HostPort& b) {
  if (a.port != b.port || a.port == 0) return false;
  const auto covers = [](const std::string& any, const std::string& other) {
    return any == "::" || (any == "0.0.0.0" && other.find(':') == std::string::npos);
  };
  return a.host == b.host || covers(a.host, b.host) || covers(b.host, a.host);
}

// Returns the host and port of a listen URL, or nullopt if it is malformed. Port 0 lets the kernel choose a port. For a
// Unix socket, the result holds the file's path and port 0.
std::optional<base::HostPort> listen_place(const net::ListenUrl& url) {
  std::string text(url.place);
  if (url.is_file) return text.empty() ? std::nullopt : std::optional(base::HostPort{text, 0});
  const bool is_any_port = text.ends_with(":0");
  if (is_any_port) text.back() = '1';
  auto place = base::parse_host_port(text);
  if (!place) return std::nullopt;
  if (is_any_port) place->port = 0;
  return *place;
}

}  // namespace

void complete_listen_addresses(Options& options) {
  const auto complete = [](std::string& address) {
    const net::ListenUrl url = net::split_listen_url(address);
    // Match an address without a host, such as ":8090", but not an IPv6 literal such as "::1".
    if (!url.is_file && url.place.rfind(':') == 0) address.insert(address.size() - url.place.size(), "[::]");
  };
  complete(options.listen);
  for (auto* list :
       {&options.listen_peer, &options.listen_client, &options.listen_client_http, &options.listen_metrics}) {
    std::ranges::for_each(*list, complete);
  }
}

void check_listeners(const Options& options, std::vector<std::string>& errors) {
  std::vector<std::pair<std::string, base::HostPort>> taken;
  const auto check = [&](const std::string& option, const std::string& address, bool is_for_members) {
    const net::ListenUrl url = net::split_listen_url(address);
    const auto place = listen_place(url);
    if (!place) return errors.push_back(option + ": \"" + address + "\" is not host:port (IPv6: [address]:port)");
    const std::string subject = option + ": " + address;
    const auto other = std::ranges::find_if(taken, [&](const auto& one) { return overlap(*place, one.second); });
    if (other != taken.end()) {
      errors.push_back(subject + " takes the port of " + other->first +
                       ": give one of them another port, or leave this one out");
    }
    taken.emplace_back((address == options.listen ? "the listen address, " : "another of them, ") + address, *place);
    if (url.transport != net::Transport::tls) return;
    if (is_for_members && options.peer_cert_file.empty() && options.peer_secret_file.empty()) {
      errors.push_back(subject + " needs peer_secret_file or peer_cert_file");
    }
    if (!is_for_members && options.cert_file.empty()) errors.push_back(subject + " needs cert_file and key_file");
  };
  const bool is_of_pod = options.is_listen_derived && !options.pod_ip.empty();
  check(is_of_pod ? "pod_ip, where this member listens" : "listen", options.listen, true);
  if (!taken.empty() && taken.front().second.port == 0 && options.advertise.empty()) {
    errors.push_back("listen: " + options.listen +
                     " has no port that members could know; give it one, or set --advertise");
  }
  for (const auto& address : options.listen_peer) check("listen_peer", address, true);
  for (const auto& address : options.listen_client) check("listen_client", address, false);
  for (const auto& address : options.listen_client_http) check("listen_client_http", address, false);
  for (const auto& address : options.listen_metrics) check("listen_metrics", address, false);
  if (options.separate_ports && options.listen_client.empty()) {
    errors.emplace_back("separate_ports: needs listen_client, else no client could connect");
  }
}

}  // namespace whitewater::options
