// The workloads without a server. Protobuf's generated classes read what they ask, and write their answers.
#include <lz4.h>

#include <algorithm>
#include <set>

#include "api/proto/rpc.pb.h"
#include "catch.hpp"
#include "load/fleet_workloads.hpp"
#include "load/key_workloads.hpp"
#include "load/lease_workloads.hpp"
#include "load/requests.hpp"
#include "load/update_workload.hpp"

using namespace whitewater::bench;

namespace {

LoadOptions options_with_keys(std::uint64_t keys) {
  LoadOptions options;
  options.protocol = Protocol::grpc;
  options.keys = keys;
  options.key_prefix = "k/";
  options.key_digits = 3;
  options.value_bytes = 200;
  return options;
}

template <class Request>
std::pair<std::uint64_t, Request> next_of(Workload& workload) {
  REQUIRE(workload.can_ask());
  std::string body;
  std::pair<std::uint64_t, Request> asked;
  asked.first = workload.ask(body);
  REQUIRE(asked.second.ParseFromString(body));
  return asked;
}

std::string page_of(const std::map<std::string, std::int64_t>& revisions, bool has_more) {
  etcdserverpb::RangeResponse page;
  for (const auto& [key, revision] : revisions) {
    auto* pair = page.add_kvs();
    pair->set_key(key);
    pair->set_mod_revision(revision);
  }
  page.set_more(has_more);
  return page.SerializeAsString();
}

}  // namespace

TEST_CASE("a fill writes each key once, in no order, with values that differ, and repeats what has failed") {
  const auto fill = make_fill(options_with_keys(250));
  fill->on_error(next_of<etcdserverpb::TxnRequest>(*fill).first, "no leader");
  std::vector<std::string> keys;
  std::set<std::string> values;
  for (int i = 0; i < 3; ++i) {
    CHECK_FALSE(fill->is_done());
    const auto [ticket, txn] = next_of<etcdserverpb::TxnRequest>(*fill);
    for (const auto& operation : txn.success()) {
      keys.push_back(operation.request_put().key());
      values.insert(operation.request_put().value());
    }
    fill->on_acknowledged(ticket, {});
  }
  CHECK(fill->is_done());
  CHECK_FALSE(fill->can_ask());
  CHECK_FALSE(std::is_sorted(keys.begin(), keys.end()));
  const std::set<std::string> ordered(keys.begin(), keys.end());
  CHECK(keys.size() == 250);
  CHECK(ordered.size() == 250);
  CHECK(*ordered.begin() == "k/001");
  CHECK(*ordered.rbegin() == "k/250");
  CHECK(values.size() == 250);
  CHECK(values.begin()->size() == 200);
  CHECK(values.begin()->find_first_not_of("0123456789abcdef") == std::string::npos);
}

TEST_CASE("a list covers the prefix, and a page begins where enough keys follow") {
  LoadOptions options = options_with_keys(12);
  options.is_keys_only = true;
  const auto whole = next_of<etcdserverpb::RangeRequest>(*make_lists(options)).second;
  CHECK(whole.key() == "k/");
  CHECK(whole.range_end() == "k0");
  CHECK(whole.keys_only());
  CHECK(whole.limit() == 0);
  options.page_keys = 10;
  const auto pages = make_lists(options);
  std::set<std::string> begins;
  for (int i = 0; i < 50; ++i) begins.insert(next_of<etcdserverpb::RangeRequest>(*pages).second.key());
  CHECK(begins == std::set<std::string>{"k/001", "k/002", "k/003"});
  CHECK(next_of<etcdserverpb::RangeRequest>(*pages).second.limit() == 10);
  CHECK(end_of_prefix("a\xff") == "b");
  CHECK(end_of_prefix("") == std::string(1, '\0'));
}

TEST_CASE("a read is missed unless its answer holds a key") {
  const auto gets = make_gets(options_with_keys(1));
  CHECK(next_of<etcdserverpb::RangeRequest>(*gets).second.key() == "k/001");
  CHECK(gets->on_acknowledged(0, page_of({}, false)).is_missed);
  CHECK_FALSE(gets->on_acknowledged(0, page_of({{"k/001", 2}}, false)).is_missed);
}

TEST_CASE("the revisions are listed page by page, and foreign keys are passed over") {
  RevisionListing listing(options_with_keys(3));
  CHECK(next_of<etcdserverpb::RangeRequest>(listing).second.keys_only());
  CHECK_FALSE(listing.can_ask());
  listing.on_acknowledged(0, page_of({{"k/001", 7}, {"k/002x", 8}}, true));
  CHECK(next_of<etcdserverpb::RangeRequest>(listing).second.key() == std::string("k/002x") + '\0');
  listing.on_acknowledged(0, page_of({{"k/003", 9}, {"k/004", 10}, {"k/2", 11}}, false));
  CHECK(listing.is_done());
  CHECK(listing.take_revisions() == std::vector<std::int64_t>{7, 0, 9});
}

TEST_CASE("an update compares with the revision of the last answer, and is alone on its key") {
  Updates updates(options_with_keys(1), {0}, RandomValues::hexadecimal(200, 1));
  const auto first = next_of<etcdserverpb::TxnRequest>(updates).second;
  CHECK(first.compare(0).target() == etcdserverpb::Compare::MOD);
  CHECK(first.compare(0).key() == "k/001");
  CHECK(first.compare(0).target_union_case() == etcdserverpb::Compare::kModRevision);
  CHECK(first.success(0).request_put().value().size() == 200);
  CHECK(first.failure(0).request_range().key() == "k/001");
  CHECK_FALSE(updates.can_ask());

  etcdserverpb::TxnResponse answer;
  answer.mutable_header()->set_revision(300);
  answer.set_succeeded(true);
  CHECK(updates.on_acknowledged(0, answer.SerializeAsString()).written_revision == 300);
  CHECK(next_of<etcdserverpb::TxnRequest>(updates).second.compare(0).mod_revision() == 300);

  answer.set_succeeded(false);
  answer.add_responses()->mutable_response_range()->add_kvs()->set_mod_revision(301);
  const Verdict conflict = updates.on_acknowledged(0, answer.SerializeAsString());
  CHECK(conflict.is_missed);
  CHECK(conflict.written_revision == 0);
  CHECK(next_of<etcdserverpb::TxnRequest>(updates).second.compare(0).mod_revision() == 301);
  updates.on_error(0, "timed out");
  CHECK(updates.can_ask());
}

TEST_CASE("a lease that exists is not granted again, and a renewal must name its lease and the whole TTL") {
  LoadOptions options;
  options.leases = 1;
  const auto grants = make_grants(options);
  grants->on_error(next_of<etcdserverpb::LeaseGrantRequest>(*grants).first, "no answer in time");
  const auto grant = next_of<etcdserverpb::LeaseGrantRequest>(*grants).second;
  CHECK(grant.id() == 1);
  CHECK(grant.ttl() == options.lease_ttl_seconds);
  grants->on_error(0, "gRPC 9: etcdserver: lease already exists");
  CHECK(grants->is_done());

  const auto renewals = make_renewals(options);
  const auto is_missed = [&](std::int64_t lease, std::int64_t ttl_seconds) {
    const auto [ticket, renewal] = next_of<etcdserverpb::LeaseKeepAliveRequest>(*renewals);
    CHECK(renewal.id() == 1);
    etcdserverpb::LeaseKeepAliveResponse answer;
    answer.set_id(lease);
    answer.set_ttl(ttl_seconds);
    return renewals->on_acknowledged(ticket, answer.SerializeAsString()).is_missed;
  };
  CHECK_FALSE(is_missed(1, options.lease_ttl_seconds));
  CHECK(is_missed(1, 0));
  CHECK(is_missed(2, options.lease_ttl_seconds));
}

TEST_CASE("a watch covers the prefix") {
  std::string body;
  append_watch(body, "k/", true);
  etcdserverpb::WatchRequest request;
  REQUIRE(request.ParseFromString(body));
  CHECK(request.create_request().key() == "k/");
  CHECK(request.create_request().range_end() == "k0");
  CHECK(request.create_request().prev_kv());
}

TEST_CASE("a scan reads page after page at the revision of the first, and repeats what has failed") {
  LoadOptions options = options_with_keys(250);
  options.page_keys = 100;
  const auto scan = make_scan(options);
  etcdserverpb::RangeResponse page;
  std::string asked;
  scan->on_error(next_of<etcdserverpb::RangeRequest>(*scan).first, "no leader");
  for (std::int64_t revision = 40; !scan->is_done() && revision < 50; ++revision) {
    const auto [ticket, range] = next_of<etcdserverpb::RangeRequest>(*scan);
    CHECK_FALSE(scan->can_ask());
    asked += range.key() + "@" + std::to_string(range.revision()) + " ";
    page.mutable_header()->set_revision(revision);
    scan->on_acknowledged(ticket, page.SerializeAsString());
  }
  CHECK(asked == "k/001@0 k/101@40 k/201@40 ");
}

TEST_CASE("a fleet's objects are created once, and its writes have the shares of their kinds") {
  LoadOptions options;
  options.nodes = 30;
  const auto fill = make_fleet_fill(options);
  std::set<std::string> created;
  for (int i = 0; i < 330; ++i) created.insert(next_of<etcdserverpb::TxnRequest>(*fill).second.compare(0).key());
  CHECK(created.size() == 330);
  CHECK_FALSE(fill->can_ask());

  add_fleet_load(options);
  FleetWrites writes(options, 77, [](const LoadOptions& kind) { return std::vector<std::int64_t>(kind.keys, 5); });
  etcdserverpb::TxnResponse done;
  done.set_succeeded(true);
  std::map<std::string, int> counts;
  for (int i = 0; i < 15'330; ++i) {
    const auto [ticket, txn] = next_of<etcdserverpb::TxnRequest>(writes);
    const etcdserverpb::PutRequest& put = txn.success(0).request_put();
    const std::string& prefix =
        options.watch.prefixes.at(writes.on_acknowledged(ticket, done.SerializeAsString()).watched_prefix);
    REQUIRE(put.key().starts_with(prefix));
    REQUIRE(created.insert(put.key()).second == (prefix == "/registry/events/"));
    REQUIRE(put.lease() == (prefix == "/registry/events/" ? 77 : 0));
    ++counts[prefix];
  }
  CHECK(std::abs(counts["/registry/leases/"] - 10'000) < 300);
  CHECK(std::abs(counts["/registry/minions/"] - 330) < 100);
  CHECK(std::abs(counts["/registry/pods/"] - 2500) < 200);
}

TEST_CASE("values like pods shrink as pods do, also several together") {
  RandomValues values = RandomValues::like_pods(10'000, 1);
  for (const int count : {1, 25}) {
    std::string text;
    for (int i = 0; i < count; ++i) text += values.draw();
    std::string compressed(text.size(), '\0');
    const int size = static_cast<int>(text.size());
    const double ratio = static_cast<double>(size) / LZ4_compress_default(text.data(), compressed.data(), size, size);
    CHECK(ratio > 2.3);
    CHECK(ratio < 2.9);
  }
}
