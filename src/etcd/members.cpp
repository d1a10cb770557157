#include "etcd/members.hpp"

#include <algorithm>

#include "base/host_port.hpp"
#include "options/value.hpp"

namespace whitewater::etcd {
namespace {

struct ListedMember {
  std::string name;
  std::string address;
};

// Parses --initial-cluster. A member with several peer URLs is listed once for each URL, and only its first URL is
// used.
std::vector<ListedMember> listed_members(const std::string& cluster, Translation& out) {
  std::vector<ListedMember> members;
  for (const std::string& item : options::split_list(cluster)) {
    const auto equals = item.find('=');
    const auto address = equals == std::string::npos ? std::nullopt : address_of(item.substr(equals + 1));
    if (!address) {
      out.refuse("--initial-cluster: " + item + " is not NAME=http://HOST:PORT");
      continue;
    }
    // An --initial-cluster entry may have no name before its "=", because `etcdctl member add` prints none for members
    // that have not started yet. Give such an entry a placeholder name.
    const std::string name = equals == 0 ? "unstarted" + std::to_string(members.size()) : item.substr(0, equals);
    if (std::ranges::count(members, name, &ListedMember::name) == 0) members.push_back({name, *address});
  }
  return members;
}

// Translates --initial-advertise-peer-urls and returns this member's peer address. Without that flag no option is
// added, so that a restarting member keeps its previous address.
std::string add_own_address(const Settings& settings, Translation& out) {
  const std::string urls = settings.value_of("initial-advertise-peer-urls", "");
  if (urls.empty()) return "localhost:2380";
  const auto address = address_of(urls.substr(0, urls.find(',')));
  if (!address) {
    out.refuse("--initial-advertise-peer-urls: " + urls + " is not http://HOST:PORT or https://HOST:PORT");
    return {};
  }
  out.add("advertise", *address);
  out.add("advertise-peer-urls", urls);
  return *address;
}

// Translates --discovery-srv, whose SRV records list the initial members. etcd queries the records for both http and
// https. Whitewater queries only those for this member's scheme, which all members must share.
void add_srv_records(const Settings& settings, bool may_found, Translation& out) {
  const std::string domain(base::without_root(settings.value_of("discovery-srv", "")));
  const std::string urls = settings.value_of("initial-advertise-peer-urls", "");
  if (!settings.value_of("initial-cluster", "").empty()) {
    return out.refuse("--discovery-srv and --initial-cluster both name the members: leave one of them out");
  }
  if (urls.empty()) {
    return out.refuse(
        "--discovery-srv needs --initial-advertise-peer-urls, with the host and port of this member's SRV record");
  }
  if (!base::is_host_valid(domain) || base::is_ip_literal(domain)) {
    return out.refuse("--discovery-srv: \"" + domain + "\" is not a DNS domain, such as example.com");
  }
  const std::string suffix = settings.value_of("discovery-srv-name", "");
  const std::string service = urls.starts_with(tls_scheme) ? "etcd-server-ssl" : "etcd-server";
  out.add("discovery", "dns");
  out.add("service-name", domain + ".");
  out.add("service-port-name", suffix.empty() ? service : service + "-" + suffix);
  out.add("srv-lists-founders", "true");
  out.add("bootstrap-expect", "0");
  if (!may_found) out.add("join-only", "true");
}

}  // namespace

void follow_data(const FoundData& data, Settings& settings, Translation& out) {
  if (data.founders) {
    settings.values["initial-cluster"] = data.founders->size() > 1 ? options::join_list(*data.founders) : "";
    settings.values["initial-cluster-state"] = "new";
    return out.add("import-etcd", "true");
  }
  if (settings.value_of("initial-cluster-state", "new") != "existing") return;
  // A member with restored data can only bootstrap a cluster. With --initial-cluster-state=existing it would wait
  // forever to join one, so override that setting.
  if (data.is_restored) settings.values["initial-cluster-state"] = "new";
  // To replace an etcd member, operators run `member remove`, `member add` and `rm -r member`. The last step does not
  // delete Whitewater's files. With `rejoin-removed`, this member sets its old files aside and rejoins once the cluster
  // confirms the member's removal.
  if (data.was_wiped_like_etcd) out.add("rejoin-removed", "true");
}

void add_members(const Settings& settings, Translation& out) {
  const auto pass_on = [&](const std::string& flag, std::string_view option) {
    if (const std::string value = settings.value_of(flag, ""); !value.empty()) out.add(option, value);
  };
  out.add("manual-membership", "true");
  out.add("strict-reconfig-check", settings.value_of("strict-reconfig-check", "true"));
  pass_on("initial-cluster-token", "bootstrap-token");
  pass_on("advertise-client-urls", "advertise-client-urls");
  const std::string own_address = add_own_address(settings, out);
  const std::string state = settings.value_of("initial-cluster-state", "new");
  if (state != "new" && state != "existing") {
    return out.refuse("--initial-cluster-state: \"" + state + "\" is not new or existing");
  }
  if (!settings.value_of("discovery-srv", "").empty()) return add_srv_records(settings, state == "new", out);
  std::vector<ListedMember> members = listed_members(settings.value_of("initial-cluster", ""), out);
  bool may_found = state == "new";
  if (std::ranges::count(members, settings.name(), &ListedMember::name) == 0) {
    // Do not refuse a list that lacks this member. etcd ignores --initial-cluster at a restart, so the list may predate
    // this member.
    if (!members.empty()) {
      may_found = false;
      out.warnings.push_back("--initial-cluster does not name " + settings.name() +
                             ", so this member founds no cluster");
    }
    std::erase_if(members, [&](const ListedMember& member) { return member.address == own_address; });
    members.push_back({settings.name(), own_address});
  }
  std::string peers;
  for (const ListedMember& member : members) peers += (peers.empty() ? "" : ",") + member.name + "=" + member.address;
  out.add("peers", peers);
  if (!may_found) {
    out.add("join-only", "true");
    out.add("bootstrap-expect", "0");
  } else if (members.size() > 1) {
    out.add("bootstrap-expect", std::to_string(members.size()));
  } else {
    out.add("bootstrap-single", "true");
  }
}

}  // namespace whitewater::etcd
