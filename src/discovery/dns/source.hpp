// DnsSource: the SRV record of a headless service, as Kubernetes publishes it (docs/decisions/0005). A short answer is
// asked again over TCP and completed by the ordinals' own names. Every question re-reads resolv.conf. Owned by the
// server, reactor thread. Decides nothing: a name that is missing here may still exist.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "discovery/dns/answer.hpp"
#include "discovery/dns/resolver.hpp"
#include "discovery/dns/service_name.hpp"
#include "discovery/peer_source.hpp"

namespace whitewater::discovery {

struct DnsSourceOptions {
  ServiceName service;                // port name, service, namespace, cluster domain
  std::string own_name;               // "whitewater-0": gives the names of the ordinals to ask for; may be empty
  std::uint32_t expect = 0;           // this many ordinals are asked by name when the SRV answer lacks them
  std::uint32_t first = 0;            // beginning with this one
  std::uint16_t default_port = 8090;  // of the ordinals' own names while no SRV record tells
  // How long the SRV answer may be short before the ordinals are asked by name. Caches keep the denial of a name that
  // does not exist yet for up to 30 s.
  base::Duration ordinals_after = base::seconds(2);
  bool is_list = false;  // the records name the founders, as a list of peers does
  ResolverOptions resolver;
};

class DnsSource final : public PeerSource {
 public:
  DnsSource(net::Executor executor, DnsSourceOptions options);

  [[nodiscard]] std::string_view name() const override { return "dns"; }
  net::Awaitable<base::Result<PeerSet>> discover() override;
  [[nodiscard]] const PeerSet& last_known() const override { return book_.set(); }
  net::Awaitable<base::Result<std::vector<net::Endpoint>>> resolve(std::string host, std::uint16_t port) override;
  // The absolute name that the last question asked for.
  [[nodiscard]] const std::string& question() const { return question_; }

 private:
  net::Awaitable<base::Result<SrvAnswer>> ask_srv();
  net::Awaitable<void> ask_ordinals(std::vector<Candidate>& found);
  [[nodiscard]] base::Result<ResolvedServiceName> resolve_name() const;

  net::Executor executor_;
  DnsSourceOptions options_;
  Resolver resolver_;
  CandidateBook book_;
  ResolvedServiceName resolved_;
  std::string question_;
  ServerFailures failures_;                   // of that question
  std::optional<base::Instant> short_since_;  // the SRV answer lacks an ordinal below `expect`
};

}  // namespace whitewater::discovery
