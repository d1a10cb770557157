#include "etcd/members.hpp"

namespace whitewater::etcd {

void add_members(const Settings& settings, Translation& out) {
  out.add("strict-reconfig-check", settings.value_of("strict-reconfig-check", "true"));
  if (settings.is_on("initial-cluster-token"))
    out.add("bootstrap-token", settings.value_of("initial-cluster-token", ""));
  const std::string own_url = settings.value_of("initial-advertise-peer-urls", "http://localhost:2380");
  const auto own_address = address_of(own_url.substr(0, own_url.find(',')));
  if (!own_address) return out.refuse("--initial-advertise-peer-urls: " + own_url + " is no URL that is served here");
  out.add("advertise", *own_address);
  const std::string cluster = settings.value_of("initial-cluster", settings.name() + "=" + own_url);
  std::string peers;
  std::size_t count = 0;
  for (const std::string& member : split(cluster)) {
    const auto equals = member.find('=');
    const auto address = equals == std::string::npos ? std::nullopt : address_of(member.substr(equals + 1));
    if (!address) return out.refuse("--initial-cluster: " + member + " is not NAME=http://HOST:PORT");
    peers += (peers.empty() ? "" : ",") + member.substr(0, equals + 1) + *address;
    ++count;
  }
  out.add("peers", peers);
  if (count > 1) {
    out.add("bootstrap-expect", std::to_string(count));
  } else {
    out.add("bootstrap-single", settings.value_of("initial-cluster-state", "new") == "new" ? "true" : "false");
  }
}

}  // namespace whitewater::etcd
