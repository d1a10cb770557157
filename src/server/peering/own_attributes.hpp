// Where this member says that it can be reached, by members and by clients: from its options, or from its last run.
#pragma once

#include <string>
#include <vector>

#include "cluster/member_attributes.hpp"
#include "options/options.hpp"
#include "runtime/peers.hpp"
#include "server/disk.hpp"

namespace whitewater::server {

// With manual_membership a member keeps its address unless the options state one, as in etcd. Call it while the disk
// still holds its store.
void recall_advertised_address(const Disk& disk, options::Options& options);
// The configuration keeps the address at which a member was added. Without discovery only the attributes tell of a move.
void recall_peer_addresses(const Disk& disk, runtime::Peers& peers);

// `url` with the scheme that these members use, if it has none.
[[nodiscard]] std::string peer_url_of(const options::Options& options, const std::string& url);
// `advertise` is host:port, as the other members dial it.
[[nodiscard]] std::vector<std::string> client_urls_of(const options::Options& options, const std::string& advertise);
[[nodiscard]] cluster::MemberAttributes own_attributes(const options::Options& options, const std::string& advertise,
                                                       const runtime::Identity& identity);

}  // namespace whitewater::server
