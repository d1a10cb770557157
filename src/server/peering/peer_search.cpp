#include "server/peering/peer_search.hpp"

#include <algorithm>

#include "net/timeout.hpp"
#include "options/check.hpp"
#include "options/choices.hpp"
#include "options/discovery_setup.hpp"

namespace whitewater::server {
namespace {

// How long after a change DNS may still be incomplete: a pod's record comes after its start, and caches keep an answer
// for up to 30 s. A member that looks for a cluster asks more often.
constexpr base::Duration records_settle_looking = base::seconds(15);
constexpr base::Duration records_settle_formed = base::seconds(60);

std::size_t count_found(const discovery::PeerSet& set) {
  return static_cast<std::size_t>(std::count_if(
      set.peers.begin(), set.peers.end(),
      [](const discovery::Candidate& peer) { return peer.is_current && !peer.is_guess && !peer.is_terminating; }));
}

net::Awaitable<base::Result<std::optional<discovery::Replicas>>> asked_replicas(discovery::PeerSource* source) {
  co_return co_await source->replicas();
}

}  // namespace

PeerSearch::PeerSearch(net::Executor executor, const options::Options& options, bool is_fresh, base::Rng& rng,
                       base::LogSink& sink)
    : options_(options), started_(net::now()) {
  options::MadeSource made = make_source(executor, options, base::Rng(rng.next()), sink);
  source_ = std::move(made.source);
  kubernetes_ = made.kubernetes;
  refresher_ = std::make_unique<discovery::PeerRefresher>(executor, *source_, refresh_options(options, is_fresh),
                                                          base::Rng(rng.next()), sink);
  refresher_->add_listener([this](const discovery::PeerSet& peers) {
    if (const std::size_t found = count_found(peers); found != std::exchange(found_, found))
      found_changed_ = net::now();
  });
}

net::Awaitable<std::optional<discovery::Replicas>> PeerSearch::ask_replicas(base::Duration limit) {
  const auto replicas = co_await net::with_timeout(asked_replicas(source_.get()), limit);
  co_return replicas ? *replicas : std::nullopt;
}

base::Duration PeerSearch::age() const {
  const base::Instant now = net::now();
  const discovery::PeerSet& set = source_->last_known();
  if (!set.is_known) return now - started_;
  return kubernetes_ != nullptr ? kubernetes_->stale_for(now) : now - set.as_of;
}

status::DoctorInput::Discovery PeerSearch::facts(bool is_member) const {
  status::DoctorInput::Discovery facts;
  const options::DiscoveryMethod method = effective_discovery(options_);
  facts.reason = reason_of_method(options_);
  if (method == options::DiscoveryMethod::automatic) return facts;
  facts.method = choice_name(method);
  facts.place = describe_place(options_);
  // A peers file need not name all members: an init container may write only the pods before its own.
  // Nor does the list of an operator who adds members by command.
  facts.names_everybody = method != options::DiscoveryMethod::file && !options_.manual_membership;
  const discovery::PeerSet& set = source_->last_known();
  facts.found = count_found(set);
  const base::Duration settle = is_member ? records_settle_formed : records_settle_looking;
  facts.is_settling = net::now() - std::max(started_, found_changed_) < settle;
  facts.is_known = set.is_known;
  facts.last_error = set.last_error;
  facts.next_step = set.next_step;
  facts.stale_ms = age() / base::milliseconds(1);
  if (kubernetes_ != nullptr) facts.access_problems = kubernetes_->problems();
  return facts;
}

std::string PeerSearch::name_at(const std::string& address) const {
  const auto place = base::parse_host_port(address);
  if (place && base::is_ip_literal(place->host)) {
    for (const discovery::Candidate& peer : source_->last_known().peers) {
      if (peer.address == *place) return peer.name;
    }
  }
  return discovery::pod_name_of(address.substr(0, address.rfind(':')));
}

}  // namespace whitewater::server
