// The table of all members: each member is asked for its own row; what it cannot say while it is away comes from the
// configuration, its history, the leader and the StatefulSet.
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
  std::shared_ptr<const void> tls;  // that it was made with; after a change of the credentials it is not used
};
// For the cluster page, which asks again and again. A TLS handshake costs far more than a question.
struct KeptBetweenQuestions {
  std::map<std::uint64_t, KeptConnection> connections;  // by member
  std::optional<discovery::Replicas> replicas;          // as the API server told them
  std::optional<base::Instant> replicas_asked_at;
};

// Sorted by name. Before this process belongs to a cluster: its own row alone. The cluster page passes `kept`, to one
// call at a time, and gets the other members' stats with their rows.
net::Awaitable<std::vector<status::MemberRow>> ask_all_rows(Peering* peering, KeptBetweenQuestions* kept = nullptr);

}  // namespace whitewater::server
