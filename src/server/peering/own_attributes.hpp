// Determines the addresses that this member advertises to peers and clients. They come from its options, or from its
// previous run.
#pragma once

#include <string>
#include <vector>

#include "cluster/member_attributes.hpp"
#include "options/options.hpp"
#include "runtime/peers.hpp"
#include "server/disk.hpp"

namespace whitewater::server {

// With manual_membership, sets `options.advertise` to the peer address of this member's previous run, as etcd does. An
// address that is already set is kept. This reads `disk.store`, so call it before the store is moved into the replica.
void recall_advertised_address(const Disk& disk, options::Options& options);
// Gives `peers` the addresses that the other members last published in their attributes. The Raft configuration keeps
// the address at which a member was added, so without discovery only the attributes show that it has moved.
void recall_peer_addresses(const Disk& disk, runtime::Peers& peers);

// Returns `url` with a scheme. If it has none, the scheme is https when the members use TLS, and otherwise http.
[[nodiscard]] std::string peer_url_of(const options::Options& options, const std::string& url);
// Returns the client URLs that this member advertises. `advertise` is the host:port at which the other members reach
// it.
[[nodiscard]] std::vector<std::string> client_urls_of(const options::Options& options, const std::string& advertise);
[[nodiscard]] cluster::MemberAttributes own_attributes(const options::Options& options, const std::string& advertise,
                                                       const runtime::Identity& identity);

}  // namespace whitewater::server
