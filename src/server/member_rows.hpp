// The table of all members: each member is asked for its own row; what it cannot say while it is away comes from the
// configuration, its history, the leader and the StatefulSet.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "net/http/client.hpp"
#include "status/member_table.hpp"

namespace whitewater::server {

struct Peering;

// The cluster page asks again and again, and a TLS handshake costs far more than the question.
struct KeptConnection {
  std::unique_ptr<net::HttpClient> client;
  std::shared_ptr<const void> tls;  // that it was made with; after a change of the credentials it is not used
};
using KeptConnections = std::map<std::uint64_t, KeptConnection>;  // by member

// Sorted by name. Before this process belongs to a cluster: its own row alone. The cluster page passes `kept`, to one
// call at a time, and gets the other members' stats with their rows.
net::Awaitable<std::vector<status::MemberRow>> ask_all_rows(Peering* peering, KeptConnections* kept = nullptr);

}  // namespace whitewater::server
