#include "discovery/dns/source.hpp"

#include <algorithm>
#include <utility>

namespace whitewater::discovery {

using base::Errc;
using base::Result;

DnsSource::DnsSource(net::Executor executor, DnsSourceOptions options)
    : executor_(executor),
      options_(std::move(options)),
      resolver_(executor, options_.resolver),
      book_("dns", "no SRV record") {
  if (options_.is_list) book_.treat_as_list();
}

Result<ResolvedServiceName> DnsSource::resolve_name() const {
  return resolve_service_name(options_.service, read_resolv_conf(options_.resolver).search);
}

net::Awaitable<Result<PeerSet>> DnsSource::discover() {
  auto resolved = resolve_name();
  if (!resolved) {
    book_.on_failure("the service or port name is no DNS name: " + describe(options_.service));
    co_return resolved.error();
  }
  resolved_ = std::move(*resolved);
  question_ = resolved_.srv_name;
  auto answer = co_await ask_srv();
  // A part of a list would state too few founders.
  if (options_.is_list && answer && answer->is_partial) answer = base::make_error_code(Errc::malformed);
  std::vector<Candidate> found;
  base::Duration ttl{0};
  if (answer) {
    found = std::move(answer->peers);
    ttl = answer->ttl;
    for (auto& peer : found) {
      resolver_.remember(peer.address.host, peer.addresses);
      // The host of a record need not be called like its member, so only the address shows whose record it is.
      if (options_.is_list) peer = make_candidate(describe(peer.address), peer.address, peer.addresses);
    }
  }
  // If no server answers, asking for the ordinals' names would only cost the same time-outs again.
  if (answer || answer.error() == Errc::not_found) co_await ask_ordinals(found);
  if (!found.empty()) {
    // The SRV record of a service with an address of its own points to the service itself.
    const auto& host = found.front().address.host;
    const bool is_headless = options_.is_list || found.size() > 1 || host + "." != resolved_.host_suffix;
    book_.on_answer(net::now(), std::move(found), ttl);
    if (!is_headless) {
      book_.on_failure(
          host + " is a service with an address of its own, behind which any member may answer",
          "SERVICE_NAME must name a headless service (clusterIP: None) with publishNotReadyAddresses: true");
    }
    co_return book_.set();
  }
  auto trouble = explain_trouble(options_.resolver, "SRV record for " + question_, answer.error(), failures_);
  if (options_.is_list && trouble.next_step.empty()) {
    trouble.next_step = "publish an SRV record of that name for each member, with the host and port of its peer URL";
  }
  book_.on_failure(std::move(trouble.text), std::move(trouble.next_step));
  if (!book_.set().is_known) co_return answer.error();
  co_return book_.set();
}

net::Awaitable<Result<SrvAnswer>> DnsSource::ask_srv() {
  const auto known = book_.newest_count();
  failures_.clear();
  auto message = co_await query_srv(executor_, options_.resolver, question_, DnsTransport::udp, &failures_);
  Result<SrvAnswer> answer = message ? decode_srv_answer(*message) : Result<SrvAnswer>(message.error());
  // Some servers omit the TC flag and answer with what fits, so an answer with fewer peers than before is asked again
  // over TCP.
  const bool is_short = answer && (answer->is_partial || answer->peers.size() < known);
  if (!is_short) co_return answer;
  auto whole = co_await query_srv(executor_, options_.resolver, question_, DnsTransport::tcp);
  if (!whole) co_return answer;
  auto second = decode_srv_answer(*whole);
  if (second && second->peers.size() >= answer->peers.size()) co_return second;
  co_return answer;
}

net::Awaitable<void> DnsSource::ask_ordinals(std::vector<Candidate>& found) {
  if (options_.is_list || !ordinal_of(options_.own_name)) co_return;
  std::vector<std::uint32_t> missing;
  for (std::uint32_t i = options_.first; i - options_.first < std::min<std::uint32_t>(options_.expect, candidates_max);
       ++i) {
    if (i == ordinal_of(options_.own_name)) continue;
    const bool is_found =
        std::any_of(found.begin(), found.end(), [i](const Candidate& peer) { return peer.ordinal == i; });
    if (!is_found) missing.push_back(i);
  }
  if (missing.empty()) {
    short_since_.reset();
    co_return;
  }
  if (!short_since_) short_since_ = net::now();
  if (net::now() - *short_since_ < options_.ordinals_after) co_return;
  const auto port = found.empty() ? options_.default_port : found.front().address.port;
  const auto begin = net::now();
  for (const auto ordinal : missing) {
    // Stops when the time of one question is used up, because the server may have gone silent. The rest is asked next
    // time.
    if (net::now() - begin > options_.resolver.total_timeout) break;
    const auto host = ordinal_host(stem_of(options_.own_name), ordinal, resolved_);
    auto addresses = co_await query_addresses(executor_, options_.resolver, host + ".");
    if (!addresses) continue;
    resolver_.remember(host, *addresses);
    found.push_back(make_candidate(pod_name_of(host), {host, port}, std::move(*addresses)));
  }
}

net::Awaitable<Result<std::vector<net::Endpoint>>> DnsSource::resolve(std::string host, std::uint16_t port) {
  return resolver_.resolve(std::move(host), port);
}

}  // namespace whitewater::discovery
