// Builds the table of all members by requesting each member's row from that member. The row of an unreachable member is
// filled in from the Raft configuration, the membership history, the leader and the StatefulSet.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "discovery/candidate.hpp"
#include "net/http/client.hpp"
#include "status/member_table.hpp"

namespace whitewater::server {

struct Peering;

struct KeptConnection {
  std::unique_ptr<net::HttpClient> client;
  // The TLS context with which `client` connected. The connection is not reused once the credentials have changed.
  std::shared_ptr<const void> tls;
};
// The connections and data that are reused between the periodic refreshes of the cluster's web page. A TLS handshake
// costs far more than a request.
struct KeptBetweenQuestions {
  std::map<std::uint64_t, KeptConnection> connections;  // The open connections, keyed by member id.
  // The StatefulSet's replicas, as last read from the Kubernetes API server.
  std::optional<discovery::Replicas> replicas;
  std::optional<base::Instant> replicas_asked_at;
};

// Returns the rows of all members, sorted by name. Before this process belongs to a cluster, it returns only this
// member's row. If `kept` is given, as for the cluster's web page, the other members' rows include their statistics.
// Only one call at a time may use the same `kept`.
net::Awaitable<std::vector<status::MemberRow>> ask_all_rows(Peering* peering, KeptBetweenQuestions* kept = nullptr);

}  // namespace whitewater::server
