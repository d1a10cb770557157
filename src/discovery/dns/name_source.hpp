// DnsNameSource discovers peers from the A or AAAA records of a single DNS name, which is how Docker Compose publishes
// a service (docs/decisions/0005). The records contain no member names, so each discovered peer is named after its
// address. An address that is missing from the records may still belong to a member. The server owns this class and
// uses it on the reactor thread.
#pragma once

#include <string>
#include <vector>

#include "discovery/dns/resolver.hpp"
#include "discovery/peer_source.hpp"

namespace whitewater::discovery {

struct DnsNameOptions {
  base::HostPort name;  // The DNS name to resolve, and the port on which all members listen.
  // The preferred record type, A or AAAA. The other type is used only if the name has no record of this type.
  DnsType family = DnsType::a;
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
