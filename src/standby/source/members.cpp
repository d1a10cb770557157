#include "standby/source/members.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "api/proto/rpc.pb.h"
#include "base/utf8.hpp"
#include "net/http/client.hpp"
#include "net/race.hpp"
#include "standby/census/readers.hpp"
#include "standby/source_copies.hpp"

namespace whitewater::standby {
namespace {

namespace pb = ::etcdserverpb;

constexpr std::size_t addresses_max = 64;
constexpr std::size_t url_bytes_max = 300;
constexpr base::Duration probe_time = base::seconds(4);
constexpr std::size_t metrics_bytes_max = 8UL << 20;
// The timeout for a HashKV request, which makes the remote member read its whole database.
constexpr base::Duration hash_patience = base::seconds(300);
constexpr int comparisons_max = 3;
// The number of bytes that etcd's gRPC server accepts on top of --max-request-bytes. etcd enforces the exact value of
// that flag only for writes.
constexpr std::uint64_t grpc_overhead_bytes = 512UL << 10;

template <class Item, class Visit>
net::Awaitable<void> visit_all(std::vector<Item> items, Visit visit) {
  net::TaskGroup tasks(co_await boost::asio::this_coro::executor);
  items.resize(std::min(items.size(), addresses_max));
  for (Item& item : items) tasks.spawn(visit(std::move(item)));
  co_await tasks.join();
}

// Visits the members of the cluster that the standby replicates, by calling `try_address` for each of their addresses.
// The callback returns the id of the member that it reached there, or zero if it reached none.
class Round {
 public:
  using TryAddress = std::function<net::Awaitable<std::uint64_t>(SourceAddress)>;

  Round(Link& link, TryAddress try_address) : link_(link), try_address_(std::move(try_address)) {}

  net::Awaitable<void> try_endpoints(std::vector<options::SourceEndpoint> endpoints) {
    return visit_all(std::move(endpoints), std::bind_front(&Round::try_endpoint, this));
  }
  net::Awaitable<void> try_advertised(const std::vector<std::string>& urls);
  // Calls `try_address_` for every configured endpoint of the source cluster, and then for the advertised URLs of each
  // member that was not reached that way. Returns the names of the members that it still did not reach.
  net::Awaitable<std::vector<std::string>> try_all();

  std::vector<std::string> unresolved;  // The endpoints whose DNS lookup failed although their name may exist.

 private:
  net::Awaitable<void> try_endpoint(options::SourceEndpoint endpoint);
  net::Awaitable<void> try_one(SourceAddress address);
  [[nodiscard]] bool may_try(const options::SourceEndpoint& advertised) const;

  Link& link_;
  TryAddress try_address_;
  std::set<std::uint64_t> met_;
};

net::Awaitable<void> Round::try_endpoint(options::SourceEndpoint endpoint) {
  auto addresses = co_await link_.resolve(endpoint);
  if (addresses) co_return co_await visit_all(std::move(*addresses), std::bind_front(&Round::try_one, this));
  if (!addresses.error().is_absent) unresolved.push_back(describe(endpoint));
}

net::Awaitable<void> Round::try_one(SourceAddress address) { met_.insert(co_await try_address_(std::move(address))); }

// Returns whether the standby may connect to a client URL from its source cluster's member list. The URL must agree
// with one of the configured endpoints in two respects:
// - Both use TLS, or neither does. This keeps the password from being sent in plaintext by surprise.
// - Both are local addresses, or neither is. A remote member may advertise the default URL, localhost, which would lead
//   to the standby's own machine.
bool Round::may_try(const options::SourceEndpoint& advertised) const {
  const auto is_local = [](const options::SourceEndpoint& one) {
    return base::is_loopback_host(one.address.host) || base::is_wildcard_host(one.address.host);
  };
  const std::vector<options::SourceEndpoint>& named = link_.context().source.endpoints;
  const auto is_same = [&](const options::SourceEndpoint& one) { return one.address == advertised.address; };
  return std::ranges::none_of(named, is_same) && std::ranges::any_of(named, [&](const options::SourceEndpoint& one) {
           return one.has_tls == advertised.has_tls && is_local(one) == is_local(advertised);
         });
}

net::Awaitable<void> Round::try_advertised(const std::vector<std::string>& urls) {
  std::vector<options::SourceEndpoint> endpoints;
  for (const std::string& url : urls) {
    const auto endpoint = options::parse_source_endpoint(url, link_.context().source.endpoints.front().has_tls);
    if (endpoint && may_try(*endpoint)) endpoints.push_back(*endpoint);
  }
  return try_endpoints(std::move(endpoints));
}

net::Awaitable<std::vector<std::string>> Round::try_all() {
  co_await try_endpoints(link_.context().source.endpoints);
  const pb::MemberListRequest request;
  pb::MemberListResponse list;
  const auto listed =
      co_await link_.use([&](Connection* at) { return at->ask("/etcdserverpb.Cluster/MemberList", &request, &list); });
  if (!listed) co_return std::vector<std::string>{"members that the source does not list"};
  const auto is_missing = [&](const pb::Member& one) { return !one.islearner() && !met_.contains(one.id()); };
  std::vector<std::string> advertised;
  std::vector<std::string> of_missing;
  for (const pb::Member& member : list.members()) {
    for (const std::string& url : member.clienturls()) {
      if (url.size() > url_bytes_max || advertised.size() == addresses_max) continue;
      advertised.push_back(url);
      if (is_missing(member)) of_missing.push_back(url);
    }
  }
  *link_.context().advertised = std::move(advertised);
  co_await try_advertised(of_missing);
  std::vector<std::string> missing;
  for (const pb::Member& member : list.members()) {
    if (is_missing(member) && missing.size() < addresses_max)
      missing.push_back(member.name().empty() ? base::to_hex(member.id())
                                              : base::key_text(member.name().substr(0, 64)));
  }
  co_return missing;
}

// Records in `reach` whether the standby's source cluster is running at `address`. The probe does not log in, because a
// login would fail at a running member that has no leader. Any gRPC response therefore counts as a sign of life, even
// an auth error. The only exception is a response from a different cluster.
net::Awaitable<std::uint64_t> probe_address(Link* link, Reach* reach, SourceAddress address) {
  const std::string name = describe(address);
  const base::Instant deadline = net::now() + probe_time;
  const Connected connection = co_await link->dial(std::move(address));
  if (!connection) {
    if (!connection.error().is_absent) reach->silent.push_back(name);
    co_return 0;
  }
  pb::StatusResponse status;
  const auto told = co_await (*connection)->ask_status(&status, deadline);
  const Expectation expected = link->context().expectation();
  if (told && status.header().cluster_id() != expected.mark.cluster) co_return 0;
  ((*connection)->has_answered() ? reach->answering : reach->silent).push_back(name);
  co_return 0;
}

net::Awaitable<void> try_to_follow(Link* link, Reach* reach) {
  const auto connection = co_await net::race(link->connect(net::now() + probe_time), net::sleep_for(probe_time));
  reach->can_follow = connection && connection->has_value();
}

net::Awaitable<std::uint64_t> scrape_address(Link* link, Scrape* scrape, SourceAddress address) {
  const auto tls = co_await link->tls_for(address.endpoint, false);
  if (!tls) co_return 0;
  net::HttpClientOptions options{.request_timeout = probe_time, .body_bytes_max = metrics_bytes_max};
  if (*tls) options.tls = net::TlsServer{address.endpoint.address.host, {}, *tls};
  net::HttpClient client(link->context().tasks.executor(), address.place, describe(address.endpoint.address), options);
  const auto reply = co_await client.call({.method = "GET", .target = "/metrics"});
  const auto metrics = reply && reply->status == 200 ? parse_metrics(reply->body) : std::nullopt;
  if (!metrics) co_return 0;
  // Detect grpc-proxy. It forwards /metrics to a member, and serves its own metrics at /proxy/metrics.
  const auto of_proxy = co_await client.call({.method = "GET", .target = "/proxy/metrics"});
  scrape->is_behind_proxy |= of_proxy && of_proxy->status == 200;
  if (std::ranges::count(scrape->members, metrics->member, &SourceMetrics::member) == 0)
    scrape->members.push_back(*metrics);
  co_return metrics->member;
}

struct Copy {
  std::shared_ptr<Connection> connection;
  SourceCopy facts;
  std::uint64_t quota_bytes = 0;
};
using Copies = std::map<std::uint64_t, Copy>;

net::Awaitable<std::uint64_t> open_copy(Link* link, Copies* copies, SourceAddress address) {
  const Connected connection = co_await link->dial(std::move(address));
  pb::StatusResponse status;
  if (!connection || !co_await link->log_in(connection->get())) co_return 0;
  if (!co_await (*connection)->sight(&status, net::now() + Patience::longest)) co_return 0;
  if (status.header().cluster_id() != link->context().expectation().mark.cluster) co_return 0;
  copies->emplace(
      status.header().member_id(),
      Copy{*connection, {(*connection)->name(), status.version()}, static_cast<std::uint64_t>(status.dbsizequota())});
  co_return status.header().member_id();
}

// Reads the current revision of one member of the standby's source cluster. If `hashed` is not zero, it also requests
// the member's HashKV for that revision. It logs in again first, because the token may have expired since the last
// request.
net::Awaitable<void> read_copy(Link* link, kv::Revision hashed, Copy* copy) {
  Connection* connection = copy->connection.get();
  copy->facts.hash.reset();
  (void)co_await link->log_in(connection);
  const auto sighting = co_await connection->sight(nullptr, net::now() + Patience::longest);
  copy->facts.revision = sighting ? sighting->revision : hashed;
  if (!sighting || hashed == 0) co_return;
  pb::HashKVRequest request;
  request.set_revision(hashed);
  pb::HashKVResponse response;
  const auto told =
      co_await connection->ask("/etcdserverpb.Maintenance/HashKV", &request, &response, net::now() + hash_patience);
  if (told) copy->facts.hash = {response.hash(), response.compact_revision()};
}

net::Awaitable<void> compare_members(Link* link, std::vector<Copy*> copies, Audit* audit) {
  for (int tries = 0; tries < comparisons_max; ++tries) {
    co_await visit_all(copies, std::bind_front(read_copy, link, 0));
    kv::Revision newest = 1;
    for (const Copy* copy : copies) newest = std::max(newest, copy->facts.revision);
    co_await visit_all(copies, std::bind_front(read_copy, link, newest));
    std::vector<SourceCopy> facts;
    facts.reserve(copies.size());
    for (const Copy* copy : copies) facts.push_back(copy->facts);
    if (compare_copies(newest, facts, *audit)) co_return;
  }
  audit->caveats.emplace_back(
      "the keys of the source's members could not be compared: they run different releases, compact, or tell no hash");
}

// Returns whether the standby's source cluster accepts a transaction of the given size. etcd does not report its
// limits, so the standby uses this test to find out whether they are higher than its own. The transaction has only
// comparisons, so it changes nothing.
net::Awaitable<bool> takes_txn(Link* link, std::uint64_t ops, std::uint64_t value_bytes) {
  pb::TxnRequest request;
  for (std::uint64_t i = 0; i < ops; ++i) {
    pb::Compare& compare = *request.add_compare();
    compare.set_key(std::string(1, '\0'));
    compare.set_target(pb::Compare::VALUE);
    compare.set_value(std::string(value_bytes, 'x'));
  }
  pb::TxnResponse response;
  const auto told = co_await link->ask("/etcdserverpb.KV/Txn", &request, &response, net::now() + Patience::longest);
  co_return told.has_value();
}

net::Awaitable<void> compare_limits(Link* link, OwnLimits own, std::uint64_t quota_bytes, Audit* audit) {
  constexpr std::uint64_t tried_ops_max = 20'000;
  constexpr const char* step = "Give every member the source's value, or accept this with --despite-limits";
  if (own.txn_ops < tried_ops_max && co_await takes_txn(link, own.txn_ops + 1, 0)) {
    audit->lower_limits.push_back(
        fmt::format("the source takes larger transactions than --max-txn-ops={} here. {}", own.txn_ops, step));
  }
  if (co_await takes_txn(link, 1, own.request_bytes + grpc_overhead_bytes)) {
    audit->lower_limits.push_back(
        fmt::format("the source takes larger requests than --max-request-bytes={} here. {}", own.request_bytes, step));
  }
  if (quota_bytes > own.quota_bytes) {
    audit->caveats.push_back(fmt::format(
        "the source may grow to {} MiB, and this cluster to {} MiB: see --quota-backend-bytes and the volumes",
        quota_bytes >> 20, own.quota_bytes >> 20));
  }
  if (own.asks_certificates) {
    audit->caveats.emplace_back(
        "this cluster refuses a client whose certificate has an RSA key of less than 2048 bits. etcd takes it");
  }
  if (own.was_compacted && !own.compacts) {
    audit->caveats.emplace_back(
        "the source's history is compacted. Unless a client does that, set its --auto-compaction-retention here too");
  }
}

}  // namespace

net::Awaitable<Reach> probe_source(const LinkContext* context) {
  Link link(*context);
  Reach reach{.knows_members = !context->advertised->empty(), .can_ask = !context->source.endpoints.empty()};
  Round round(link, std::bind_front(probe_address, &link, &reach));
  // Also probe the addresses that the source cluster's members advertise, in addition to the configured endpoints. A
  // response from an advertised address proves that the source is running. A timeout there means nothing, because the
  // address may be in a network that the standby can never reach. So these probes use a separate result, of which only
  // `answering` is kept.
  Reach beyond;
  Round of_advertised(link, std::bind_front(probe_address, &link, &beyond));
  net::TaskGroup tasks(context->tasks.executor());
  tasks.spawn(round.try_endpoints(context->source.endpoints));
  tasks.spawn(of_advertised.try_advertised(*context->advertised));
  tasks.spawn(try_to_follow(&link, &reach));
  co_await tasks.join();
  std::ranges::move(round.unresolved, std::back_inserter(reach.silent));
  std::ranges::move(beyond.answering, std::back_inserter(reach.answering));
  co_return reach;
}

net::Awaitable<Scrape> scrape_source(Link* link) {
  Scrape scrape;
  Round round(*link, std::bind_front(scrape_address, link, &scrape));
  scrape.missing = co_await round.try_all();
  scrape.counts_own_reads = link->reads_by_range();
  co_return scrape;
}

net::Awaitable<Audit> audit_source(const LinkContext* context, OwnLimits own) {
  Link link(*context);
  Audit audit;
  Copies copies;
  Round round(link, std::bind_front(open_copy, &link, &copies));
  if (const std::vector<std::string> missing = co_await round.try_all(); !missing.empty()) {
    audit.caveats.push_back(fmt::format(
        "the keys of {} were not compared with the source's other members. If they run, add them to source_endpoints",
        fmt::join(missing, ", ")));
  }
  std::vector<Copy*> all;
  std::uint64_t quota_bytes = 0;
  for (auto& [id, copy] : copies) {
    all.push_back(&copy);
    quota_bytes = std::max(quota_bytes, copy.quota_bytes);
  }
  if (all.size() > 1) co_await compare_members(&link, all, &audit);
  co_await compare_limits(&link, own, quota_bytes, &audit);
  co_return audit;
}

}  // namespace whitewater::standby
