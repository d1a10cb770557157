// Resolver: name to endpoints for a dial. Remembers the last known addresses of each host and returns them when DNS
// gives none, because a negative answer may be wrong. Bounded; owned by a PeerSource, reactor thread. Does not cache
// good answers: every call asks.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/error.hpp"
#include "discovery/candidate.hpp"
#include "discovery/dns/query.hpp"
#include "net/reactor.hpp"

namespace whitewater::discovery {

class Resolver {
 public:
  Resolver(net::Executor executor, ResolverOptions options);

  net::Awaitable<base::Result<std::vector<net::Endpoint>>> resolve(std::string host, std::uint16_t port);
  // Addresses that came with another answer (SRV glue); used only when the host's own question fails.
  void remember(const std::string& host, std::vector<std::string> addresses);
  // Why DNS could not be asked for the newest name; empty when it answered. A name that does not exist is no trouble,
  // unless the pod's own settings are the cause.
  [[nodiscard]] const DnsTrouble& trouble() const { return trouble_; }

 private:
  net::Executor executor_;
  ResolverOptions options_;
  std::map<std::string, std::vector<std::string>> last_known_;  // at most candidates_max hosts
  DnsTrouble trouble_;
};

}  // namespace whitewater::discovery
