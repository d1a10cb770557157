// What is written by hand must be what protobuf itself writes.
#include "gateway/long_messages.hpp"

#include <limits>

#include "api/json_gateway.hpp"
#include "api/message_size.hpp"
#include "api/proto/rpc.pb.h"
#include "catch.hpp"
#include "gateway/grpc_messages.hpp"

namespace whitewater::gateway {
namespace {

constexpr std::int64_t largest = std::numeric_limits<std::int64_t>::max();

std::string encode(const api::ResponseHeader& header, const kv::RangeResponse& response) {
  std::string out;
  append_message(header, response, out);
  return out;
}

TEST_CASE("a range is encoded as protobuf encodes it, also with empty, negative and largest fields") {
  const api::ResponseHeader header{.cluster_id = ~0ULL, .member_id = 1, .revision = 0, .raft_term = 300};
  kv::RangeResponse response;
  response.header_revision = largest;
  response.count = 5;
  response.more = true;
  for (const std::int64_t number : {std::int64_t{0}, std::int64_t{1}, std::int64_t{-1}, std::int64_t{128}, largest}) {
    kv::KeyValue& pair = response.kvs.emplace_back();
    pair.key = std::string(static_cast<std::size_t>(number & 0xff), 'k');
    pair.value = std::string(static_cast<std::size_t>(number & 0xff) * 70, '\0');
    pair.create_revision = pair.mod_revision = pair.version = pair.lease = number;
  }
  etcdserverpb::RangeResponse expected;
  expected.mutable_header()->set_cluster_id(header.cluster_id);
  expected.mutable_header()->set_member_id(header.member_id);
  expected.mutable_header()->set_revision(response.header_revision);
  expected.mutable_header()->set_raft_term(header.raft_term);
  expected.set_more(true);
  expected.set_count(5);
  for (const kv::KeyValue& pair : response.kvs) {
    mvccpb::KeyValue& to = *expected.add_kvs();
    to.set_key(pair.key);
    to.set_value(pair.value);
    to.set_create_revision(pair.create_revision);
    to.set_mod_revision(pair.mod_revision);
    to.set_version(pair.version);
    to.set_lease(pair.lease);
  }
  CHECK(encode(header, response) == expected.SerializeAsString());
  CHECK(encode({}, {}) == std::string("\x0a\0", 2));
}

std::string drain(auto encoder) {
  std::string out;
  for (auto bytes = encoder.next(); !bytes.empty(); bytes = encoder.next()) out += bytes;
  return out;
}

TEST_CASE("a response that is sent by its outline has the same bytes, in both codecs") {
  const api::ResponseHeader header{.cluster_id = 7, .member_id = 1, .revision = 3, .raft_term = 300};
  const auto check = [&](const auto& response) {
    std::string expected;
    append_message(header, response, expected);
    CHECK(protobuf_outline(header, response).size_bytes == expected.size());
    CHECK(drain(protobuf_outline(header, response).encoder) == expected);
    CHECK(drain(api::json_outline(header, response)) == api::encode_response(header, response));
  };
  const std::vector<kv::KeyValue> pairs(100, {"key", 2, 3, 1, std::string(200, 'v'), -1});
  const kv::DeleteRangeResponse deleted{9, 100, pairs};
  kv::TxnResponse txn{9,
                      true,
                      {{kv::RangeResponse{9, pairs, true, 500}},
                       {kv::PutResponse{9, pairs[0]}},
                       {deleted},
                       {kv::RangeResponse{}},
                       {kv::PutResponse{}},
                       {kv::TxnResponse{}}}};
  txn.responses.push_back({txn});
  check(deleted);
  check(txn);
  check(api::LeaseTimeToLiveResponse{5, -1, 60, {"a", "b"}});
  CHECK(api::memory_bytes(txn) == 402 * kv::size_bytes(pairs[0]));
}

TEST_CASE("the parts of a watch's response make one message, and an event is encoded once") {
  const auto event = std::make_shared<api::HeldEvent>(api::WatchEvent{true, {"key", 2, 3, 1, "value", 0}});
  const api::WatchResponse whole{
      .watch_id = 4, .is_fragment = true, .events = {event, event}, .previous = {nullptr, event}};
  const api::WatchResponse first{
      .watch_id = 4, .is_fragment = true, .events = {event}, .later_bytes = api::event_size_bytes(*event, event.get())};
  const api::WatchResponse last{.events = {event}, .previous = {event}, .is_continuation = true};
  const std::string bytes =
      drain(protobuf_watch_encoder({}, first).encoder) + drain(protobuf_watch_encoder({}, last).encoder);
  CHECK(protobuf_watch_encoder({}, first).size_bytes == bytes.size());
  etcdserverpb::WatchResponse message;
  REQUIRE(message.ParseFromString(bytes));
  CHECK(message.SerializeAsString() == bytes);
  REQUIRE(message.events_size() == 2);
  CHECK(message.events(1).prev_kv().value() == "value");
  CHECK(drain(api::json_watch_encoder({}, first, "<", ">")) + drain(api::json_watch_encoder({}, last, "<", ">")) ==
        "<" + api::encode_response({}, whole) + ">");
  for (const auto codec : {api::HeldEvent::Codec::protobuf, api::HeldEvent::Codec::json}) {
    CHECK(event->encoded(codec, [](const kv::KeyValue&) { return std::string("again"); }) != "again");
  }
}

}  // namespace
}  // namespace whitewater::gateway
