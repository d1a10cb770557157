#include "discovery/dns/name_source.hpp"

#include <utility>

namespace whitewater::discovery {

DnsNameSource::DnsNameSource(net::Executor executor, DnsNameOptions options)
    : executor_(executor),
      options_(std::move(options)),
      resolver_(executor, options_.resolver),
      book_("dns-name", "not among the addresses of " + options_.name.host) {}

net::Awaitable<base::Result<PeerSet>> DnsNameSource::discover() {
  ServerFailures failures;
  const auto addresses =
      co_await query_one_family(executor_, options_.resolver, options_.name.host, options_.family, &failures);
  if (addresses) {
    std::vector<Candidate> found;
    for (const std::string& address : *addresses) {
      const base::HostPort place{address, options_.name.port};
      found.push_back(make_candidate(describe(place), place, {address}));
    }
    book_.on_answer(net::now(), std::move(found), base::Duration(0));
    co_return book_.set();
  }
  auto trouble = explain_trouble(options_.resolver, "address for " + options_.name.host, addresses.error(), failures);
  if (trouble.next_step.empty()) {
    trouble.next_step =
        "--peers-dns-name must be a name with an A or AAAA record for each member, also for one that is not ready. "
        "With Docker Compose it is the name of the service";
  }
  book_.on_failure(std::move(trouble.text), std::move(trouble.next_step));
  if (!book_.set().is_known) co_return addresses.error();
  co_return book_.set();
}

net::Awaitable<base::Result<std::vector<net::Endpoint>>> DnsNameSource::resolve(std::string host, std::uint16_t port) {
  return resolver_.resolve(std::move(host), port);
}

}  // namespace whitewater::discovery
