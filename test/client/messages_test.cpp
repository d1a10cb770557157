// The API's messages as requests and answers of the client.
#include "client/messages.hpp"

#include "api/proto/rpc.pb.h"
#include "catch.hpp"
#include "client/call.hpp"
#include "scripted_server.hpp"

namespace whitewater::client {
namespace {

using etcdserverpb::RangeResponse;

TEST_CASE("a range response is read, its omitted zeros included") {
  const auto range = message_in<RangeResponse>(
      R"({"header":{"revision":"5"},"kvs":[{"key":"aw==","create_revision":"2","mod_revision":"5","version":"3","value":"dg=="},{"key":"bA=="}],"more":true,"count":"9"})");
  REQUIRE(range);
  REQUIRE(range->kvs_size() == 2);
  CHECK(range->kvs(0).key() == "k");
  CHECK(range->kvs(0).value() == "v");
  CHECK(range->kvs(0).mod_revision() == 5);
  CHECK(range->kvs(1).value().empty());
  CHECK(range->more());
  CHECK(range->count() == 9);
  CHECK(message_in<RangeResponse>(R"({"header":{}})")->kvs().empty());
  for (const char* bad : {"", "[]", "{", R"({"kvs":1})", R"({"kvs":[1]})", R"({"kvs":[{"key":"!"}]})"})
    CHECK_FALSE(message_in<RangeResponse>(bad));
}

TEST_CASE("an answer may have fields of a newer version, and more elements than a request") {
  CHECK(message_in<RangeResponse>(R"({"newer":{"a":[1]},"count":"1"})")->count() == 1);
  std::string pairs = "{}";
  for (int i = 1; i < 20'000; ++i) pairs += ",{}";
  CHECK(message_in<RangeResponse>("{\"kvs\":[" + pairs + "]}")->kvs_size() == 20'000);
}

TEST_CASE("a line of a stream holds a result or an error, in any spelling") {
  for (const char* line : {R"({"result":{"count":"7"}})", R"({ "more":1, "result" : {"count":"7"} })"}) {
    RangeResponse range;
    CHECK(read_result(line, range));
    CHECK(range.count() == 7);
    CHECK_FALSE(error_in(line));
  }
  RangeResponse range;
  CHECK_FALSE(read_result(R"({"result":{"count":"7"})", range));
  const char* failed = R"({"error":{"code":14,"message":"m"}})";
  CHECK_FALSE(read_result(failed, range));
  CHECK(error_in(failed)->code == 14);
  CHECK(error_in(failed)->message == "m");
}

TEST_CASE("a call goes to its method's path, and a write that may have arrived goes no further") {
  ScriptedServer broken({"", ""});
  ScriptedServer good({answer(200, "{}")});
  const auto at = [](const ScriptedServer& server) {
    return Endpoint{*base::parse_host_port(server.endpoint(), 0), {}};
  };
  const Target target{{at(broken), at(good)}, std::chrono::seconds(10)};
  CHECK(call(target, writing("/etcdserverpb.KV/Txn"), etcdserverpb::TxnRequest()).fate == Fate::unknown);
  CHECK(good.connections() == 0);
  CHECK(call(target, reading("/etcdserverpb.KV/Txn"), etcdserverpb::TxnRequest()).body == "{}");
  CHECK(good.requests().at(0).starts_with("POST /v3/kv/txn HTTP/1.1\r\n"));
}

}  // namespace
}  // namespace whitewater::client
