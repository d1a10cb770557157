// Response bodies against golden text (etcd's v3 API), and the answers around them.
#include <boost/json.hpp>

#include "api/call.hpp"
#include "api/fields.hpp"
#include "base/error.hpp"
#include "catch.hpp"

using namespace whitewater;
using api::json_of;
using api::test::fields;
using api::test::response_fields;

namespace {
const api::ResponseHeader header{
    .cluster_id = 324952591200643719, .member_id = 18446744073709551615U, .revision = 99, .raft_term = 2};
#define HEADER(revision)                                                                                    \
  R"("header":{"cluster_id":"324952591200643719","member_id":"18446744073709551615","revision":")" revision \
  R"(","raft_term":"2"})"
const kv::KeyValue pair{.key = "foo", .create_revision = 2, .mod_revision = 3, .version = 2, .value = "bar"};
#define PAIR R"({"key":"Zm9v","create_revision":"2","mod_revision":"3","version":"2","value":"YmFy"})"
}  // namespace

TEST_CASE("a range response prints what is not zero, in the order of the message") {
  CHECK(json_of("RangeResponse", header, kv::RangeResponse{.header_revision = 3}) == "{" HEADER("3") "}");
  CHECK(json_of("RangeResponse", header, kv::RangeResponse{.header_revision = 3, .kvs = {pair}, .count = 1}) ==
        "{" HEADER("3") R"(,"kvs":[)" PAIR R"(],"count":"1"})");
  CHECK(json_of("RangeResponse", header,
                kv::RangeResponse{.header_revision = 3, .kvs = {pair, pair}, .more = true, .count = 7}) ==
        "{" HEADER("3") R"(,"kvs":[)" PAIR "," PAIR R"(],"more":true,"count":"7"})");
  CHECK(json_of("RangeResponse", header, kv::RangeResponse{.header_revision = 3, .kvs = {{.key = "a", .lease = -5}}}) ==
        "{" HEADER("3") R"(,"kvs":[{"key":"YQ==","lease":"-5"}]})");
  // Longer than what is encoded without a break.
  const kv::KeyValue large{.key = "a", .value = std::string(300'000, 'v')};
  const std::string long_text =
      json_of("RangeResponse", header, kv::RangeResponse{.kvs = {large, large, large}, .count = 3});
  CHECK(boost::json::parse(long_text).at("kvs").as_array().size() == 3);
}

TEST_CASE("the responses about leases") {
  CHECK(json_of("LeaseGrantResponse", header, response_fields(7, 60)) == "{" HEADER("99") R"(,"ID":"7","TTL":"60"})");
  CHECK(json_of("LeaseRevokeResponse", header, response_fields()) == "{" HEADER("99") "}");
  // Clients take a missing time for the end of the lease.
  CHECK(json_of("LeaseKeepAliveResponse", header, response_fields(7, 0)) == "{" HEADER("99") R"(,"ID":"7"})");
  CHECK(json_of("LeaseTimeToLiveResponse", header, response_fields(7, 59, 60, api::test::Texts{"foo", "b"})) ==
        "{" HEADER("99") R"(,"ID":"7","TTL":"59","grantedTTL":"60","keys":["Zm9v","Yg=="]})");
  CHECK(json_of("LeaseTimeToLiveResponse", header, response_fields(7, -1)) ==
        "{" HEADER("99") R"(,"ID":"7","TTL":"-1"})");
  CHECK(json_of("LeaseLeasesResponse", header, response_fields(std::vector{fields(7), fields(8)})) ==
        "{" HEADER("99") R"(,"leases":[{"ID":"7"},{"ID":"8"}]})");
}

TEST_CASE("the responses of writes") {
  CHECK(json_of("PutResponse", header, kv::PutResponse{.header_revision = 4}) == "{" HEADER("4") "}");
  CHECK(json_of("PutResponse", header, kv::PutResponse{.header_revision = 4, .prev_kv = pair}) ==
        "{" HEADER("4") R"(,"prev_kv":)" PAIR "}");
  CHECK(json_of("DeleteRangeResponse", header, kv::DeleteRangeResponse{.header_revision = 4}) == "{" HEADER("4") "}");
  CHECK(json_of("DeleteRangeResponse", header,
                kv::DeleteRangeResponse{.header_revision = 4, .deleted = 1, .prev_kvs = {pair}}) ==
        "{" HEADER("4") R"(,"deleted":"1","prev_kvs":[)" PAIR "]}");
  CHECK(json_of("CompactionResponse", header, kv::CompactionResponse{.header_revision = 5}) == "{" HEADER("5") "}");
}

TEST_CASE("responses within a transaction have a header with the revision alone, and always one") {
  kv::TxnResponse nested;
  nested.succeeded = true;
  nested.responses.push_back({kv::PutResponse{.header_revision = 5}});
  kv::TxnResponse txn;
  txn.header_revision = 5;
  txn.succeeded = true;
  txn.responses.push_back({kv::RangeResponse{.header_revision = 5, .kvs = {pair}, .count = 1}});
  txn.responses.push_back({kv::PutResponse{.header_revision = 5, .prev_kv = pair}});
  txn.responses.push_back({kv::DeleteRangeResponse{.header_revision = 5, .deleted = 2}});
  txn.responses.push_back({nested});
  CHECK(
      json_of("TxnResponse", header, txn) ==
      "{" HEADER(
          "5") R"(,"succeeded":true,"responses":[)"
               R"({"response_range":{"header":{"revision":"5"},"kvs":[)" PAIR R"(],"count":"1"}},)"
               R"({"response_put":{"header":{"revision":"5"},"prev_kv":)" PAIR R"(}},)"
               R"({"response_delete_range":{"header":{"revision":"5"},"deleted":"2"}},)"
               R"({"response_txn":{"header":{},"succeeded":true,"responses":[{"response_put":{"header":{"revision":"5"}}}]}}]})");
  CHECK(json_of("TxnResponse", header, kv::TxnResponse{.header_revision = 5}) == "{" HEADER("5") "}");
}

TEST_CASE("a header's zero fields are left out") {
  CHECK(json_of("PutResponse", {}, kv::PutResponse{}) == R"({"header":{}})");
  CHECK(json_of("PutResponse", {.revision = 9}, kv::PutResponse{.header_revision = 4}) ==
        R"({"header":{"revision":"4"}})");
}

TEST_CASE("a refusal of the store has etcd's status and body") {
  const auto refused = api::to_answer(api::to_status(kv::ErrorCode::future_revision));
  CHECK(refused.status == 400);
  CHECK(refused.body == R"({"error":"etcdserver: mvcc: required revision is a future revision","code":11,)"
                        R"("message":"etcdserver: mvcc: required revision is a future revision"})");
}

TEST_CASE("values of any bytes come back from the printed text") {
  std::string bytes;
  for (int i = 0; i < 256; ++i) bytes.push_back(static_cast<char>(i));
  const std::string text = json_of("RangeResponse", header, kv::RangeResponse{.kvs = {{.key = bytes, .value = bytes}}});
  const auto parsed = boost::json::parse(text);
  const std::string encoded(parsed.at("kvs").at(0).at("key").as_string());
  const auto call = api::parse_call("POST", "/v3/kv/put", "{\"key\":\"" + encoded + "\"}");
  CHECK(std::get<kv::PutRequest>(std::get<api::Call>(call)).key == bytes);
}
