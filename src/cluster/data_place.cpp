#include "cluster/data_place.hpp"

#include "discovery/candidate.hpp"

namespace whitewater::cluster {
namespace {

// "pod.service.namespace.svc.domain" or "service.namespace.svc.domain".
std::string name_space_of(std::string_view host) {
  const auto svc = host.find(".svc.");
  if (svc == std::string_view::npos) return {};
  const std::string_view before = host.substr(0, svc);
  return std::string(before.substr(before.rfind('.') + 1));
}

// "pod", "pod.service", "pod.service.namespace" or "pod.service.namespace.svc": only the search list of a pod in the
// old namespace completes it.
bool is_short(const runtime::Place& place) {
  const std::string_view host = place.host;
  if (host.ends_with('.')) return false;
  return host.find('.') == host.rfind('.') || host.ends_with(".svc") || host.ends_with("." + place.name_space);
}

}  // namespace

runtime::Place place_of(const options::Options& options, const std::string& advertised) {
  const auto address = base::parse_host_port(advertised, base::raft_port_default);
  runtime::Place place;
  place.host = address ? address->host : std::string();
  place.name_space = name_space_of(place.host);
  if (place.name_space.empty()) place.name_space = options.kube_namespace;
  return place;
}

std::vector<std::string> names_at(const runtime::Place& place) {
  if (place.host.empty() || base::is_ip_literal(place.host) || is_short(place)) return {};
  std::vector<std::string> names{place.host};
  const auto dot = place.host.find('.');
  if (dot != std::string::npos && place.host.find('.', dot + 1) != std::string::npos) {
    names.push_back(place.host.substr(dot + 1));
  }
  return names;
}

bool is_elsewhere(const runtime::Place& before, const runtime::Place& now) {
  return !before.name_space.empty() && !now.name_space.empty() && before.name_space != now.name_space;
}

std::string describe_foreign_data(const std::string& member, const runtime::Place& before, const runtime::Place& now,
                                  const std::string& found) {
  return "this is the data of " + member + " in namespace " + before.name_space + ", and this is namespace " +
         now.name_space + "; " + found + ". Moved, and the original is gone for good: set --moved-from " +
         before.name_space + " on all members. Copied: set --copy-as NAME on all members, and they become a cluster " +
         "of their own with new ids and all keys";
}

net::Awaitable<std::string> find_any_name(net::Executor executor, discovery::ResolverOptions resolver,
                                          std::vector<std::string> names) {
  if (names.empty()) co_return "its old address is no name that DNS could be asked for";
  for (const std::string& name : names) {
    const auto exists = co_await discovery::does_name_exist(executor, resolver, name);
    if (!exists) co_return "DNS does not tell whether " + name + " exists (" + exists.error().message() + ")";
    if (*exists) co_return name + " still exists in DNS";
  }
  co_return std::string();
}

}  // namespace whitewater::cluster
