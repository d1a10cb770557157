// DnsNameSource: one DNS name whose A or AAAA records are the members, as Docker Compose publishes a service
// (docs/decisions/0005). A candidate is named by its address, which says nothing about who runs there. Owned by the
// server, reactor thread. Decides nothing: an address that is missing here may still be a member's.
#pragma once

#include <string>
#include <vector>

#include "discovery/dns/resolver.hpp"
#include "discovery/peer_source.hpp"

namespace whitewater::discovery {

struct DnsNameOptions {
  base::HostPort name;          // the name to ask for, and the port of all members
  DnsType family = DnsType::a;  // the other one counts only if the name has no record of this one
  ResolverOptions resolver;
};

class DnsNameSource final : public PeerSource {
 public:
  DnsNameSource(net::Executor executor, DnsNameOptions options);

  [[nodiscard]] std::string_view name() const override { return "dns-name"; }
  net::Awaitable<base::Result<PeerSet>> discover() override;
  [[nodiscard]] const PeerSet& last_known() const override { return book_.set(); }
  net::Awaitable<base::Result<std::vector<net::Endpoint>>> resolve(std::string host, std::uint16_t port) override;

 private:
  net::Executor executor_;
  DnsNameOptions options_;
  Resolver resolver_;
  CandidateBook book_;
};

}  // namespace whitewater::discovery
