// GuessingSource: another source's peers, completed by names guessed from the own one (guesses.hpp). Asks DNS for the
// names that the GuessFsm wants asked, after each question of the other source. Owned by the server, reactor thread.
// Does not decide which names or when.
#pragma once

#include <memory>

#include "discovery/dns/guesses.hpp"
#include "discovery/dns/query.hpp"
#include "discovery/peer_source.hpp"

namespace whitewater::discovery {

struct GuessingOptions {
  GuessBasis basis;
  std::uint16_t port = 8090;
  // Guess only until the other source has answered once. A list of pods is complete, so a missing one does not exist,
  // and asking for it would only fill caches with a denial.
  bool only_while_unknown = false;
  GuessOptions guesses;
  ResolverOptions resolver;
};

class GuessingSource final : public PeerSource {
 public:
  GuessingSource(net::Executor executor, std::unique_ptr<PeerSource> source, GuessingOptions options);

  [[nodiscard]] std::string_view name() const override { return source_->name(); }
  net::Awaitable<base::Result<PeerSet>> discover() override;
  [[nodiscard]] const PeerSet& last_known() const override { return set_; }
  net::Awaitable<base::Result<std::vector<net::Endpoint>>> resolve(std::string host, std::uint16_t port) override;
  net::Awaitable<std::optional<Replicas>> replicas() override { return source_->replicas(); }
  net::Awaitable<void> run() override { return source_->run(); }

 private:
  net::Awaitable<void> ask();
  void take_set();

  net::Executor executor_;
  std::unique_ptr<PeerSource> source_;
  GuessingOptions options_;
  GuessFsm fsm_;
  PeerSet set_;
  std::vector<base::HostPort> told_;  // the addresses that the other source has given
};

}  // namespace whitewater::discovery
