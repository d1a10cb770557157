#include "server/peering/own_attributes.hpp"

#include "base/url.hpp"
#include "cluster/attribute_exchange.hpp"

namespace whitewater::server {
namespace {

// Returns this member's address in the newest Raft configuration on disk, or an empty string if the member is not in
// it. This is needed because a data directory from an earlier version stores no member attributes.
std::string configured_address(const Disk& disk) {
  std::string_view newest = disk.store->configuration();
  for (const core::Entry& entry : disk.recovered.entries) {
    if (entry.type == core::EntryType::configuration) newest = entry.payload.view();
  }
  const auto configuration = core::decode_configuration(newest);
  const core::Member* own = configuration ? configuration->find(disk.identity->node()) : nullptr;
  return own == nullptr ? std::string() : own->name;
}

}  // namespace

void recall_advertised_address(const Disk& disk, options::Options& options) {
  if (!options.manual_membership || !options.advertise.empty()) return;
  options.advertise = configured_address(disk);
  for (const cluster::MemberAttributes& row : cluster::stored_attributes(*disk.identity)) {
    if (row.id != disk.identity->node()) continue;
    options.advertise = base::address_of_url(row.peer_urls.front()).value_or(options.advertise);
    if (options.advertise_peer_urls.empty()) options.advertise_peer_urls = row.peer_urls;
  }
}

void recall_peer_addresses(const Disk& disk, runtime::Peers& peers) {
  for (const cluster::MemberAttributes& row : cluster::stored_attributes(*disk.identity)) {
    const auto address = base::address_of_url(row.peer_urls.front());
    if (address && row.has_started()) peers.note_address(row.id, *address, base::Incarnation());
  }
}

std::string peer_url_of(const options::Options& options, const std::string& url) {
  if (base::has_scheme(url)) return url;
  const bool has_tls = !options.peer_cert_file.empty() || !options.peer_secret_file.empty();
  return (has_tls ? "https://" : "http://") + url;
}

std::vector<std::string> client_urls_of(const options::Options& options, const std::string& advertise) {
  if (!options.advertise_client_urls.empty()) return options.advertise_client_urls;
  const std::string own_host = base::parse_host_port(advertise, base::raft_port_default).value().host;
  std::vector<std::string> local;
  for (const std::string& url : options.listen_client) {
    auto place = base::parse_host_port(base::address_of_url(url).value_or(""));
    if (!place) continue;
    if (base::is_wildcard_host(place->host) || place->host == options.pod_ip) place->host = own_host;
    const std::string scheme = base::has_scheme(url) ? url.substr(0, url.find('/') + 2) : "";
    if (base::is_loopback_host(own_host) || !base::is_loopback_host(place->host)) return {scheme + describe(*place)};
    local = {scheme + describe(*place)};
  }
  return options.separate_ports ? local : std::vector{advertise};
}

cluster::MemberAttributes own_attributes(const options::Options& options, const std::string& advertise,
                                         const runtime::Identity& identity) {
  const std::vector<std::string>& stated = options.advertise_peer_urls;
  return {.id = identity.node(),
          .incarnation = identity.incarnation(),
          .name = options.name,
          .peer_urls = stated.empty() ? std::vector{peer_url_of(options, advertise)} : stated,
          .client_urls = client_urls_of(options, advertise),
          .request_bytes_max = static_cast<std::uint32_t>(options.max_request_bytes)};
}

}  // namespace whitewater::server
