// What is written by hand must be what protobuf itself writes.
#include "api/response.hpp"

#include <limits>

#include "api/json/codec.hpp"
#include "api/message_size.hpp"
#include "api/proto/rpc.pb.h"
#include "catch.hpp"

namespace whitewater::api {
namespace {

constexpr std::int64_t largest = std::numeric_limits<std::int64_t>::max();

std::string encode(const api::ResponseHeader& header, const Response& response) {
  std::string out;
  append_response(header, response, out);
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
  CHECK(encode({}, kv::RangeResponse()) == std::string("\x0a\0", 2));
}

std::string drain(auto encoder) {
  std::string out;
  for (auto bytes = encoder.next(); !bytes.empty(); bytes = encoder.next()) out += bytes;
  return out;
}

// Takes the text whenever it has `chunk_bytes`, as a gateway does.
std::string drain_as_json(JsonEncoder& encoder, Outline outline, std::size_t chunk_bytes) {
  std::string out;
  for (auto piece = outline.next(); !piece.empty(); piece = outline.next()) {
    while (!piece.empty()) {
      encoder.add(piece, chunk_bytes);
      CHECK(encoder.text().size() < chunk_bytes + 64);
      out += std::exchange(encoder.text(), {});
    }
  }
  return out;
}

template <class Message>
void check_outline(const Response& response) {
  const ResponseHeader header{.cluster_id = 7, .member_id = 1, .revision = 3, .raft_term = 300};
  const std::string expected = encode(header, response);
  Message message;
  REQUIRE(message.ParseFromString(expected));
  CHECK(message.SerializeAsString() == expected);
  CHECK(outline_of(header, response).size_bytes() == expected.size());
  CHECK(drain(outline_of(header, response)) == expected);
  const MessageType& type = message_type(message.GetTypeName());
  for (const std::size_t chunk_bytes : {50UL, 4096UL}) {
    JsonEncoder encoder(type);
    const std::string text = drain_as_json(encoder, outline_of(header, response), chunk_bytes);
    encoder.end();
    CHECK(text + encoder.text() == to_json(type, expected));
  }
}

TEST_CASE("a response that is sent by its outline has the same bytes, in both codecs") {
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
  check_outline<etcdserverpb::DeleteRangeResponse>(deleted);
  check_outline<etcdserverpb::TxnResponse>(txn);
  check_outline<etcdserverpb::RangeStreamResponse>(RangeStreamResponse{{9, pairs, true, 500}});
  etcdserverpb::LeaseTimeToLiveResponse lease;
  lease.set_ttl(-1);
  for (std::size_t i = 0; i < 300; ++i) lease.add_keys(std::string(i, 'k'));
  check_outline<etcdserverpb::LeaseTimeToLiveResponse>(Encoded{lease.SerializeAsString()});
  CHECK(api::memory_bytes(txn) == 402 * kv::size_bytes(pairs[0]));
}

TEST_CASE("the parts of a watch's response make one message, and no watcher copies a long value") {
  const auto event =
      std::make_shared<api::HeldEvent>(api::WatchEvent{true, {"key", 2, 3, 1, std::string(1000, 'v'), 0}});
  const Response whole =
      WatchResponse{.watch_id = 4, .is_fragment = true, .events = {event, event}, .previous = {nullptr, event}};
  const Response first = WatchResponse{
      .watch_id = 4, .is_fragment = true, .events = {event}, .later_bytes = api::event_size_bytes(*event, event.get())};
  const Response last = WatchResponse{.events = {event}, .previous = {event}, .is_continuation = true};
  const std::string bytes = drain(outline_of({}, first)) + drain(outline_of({}, last));
  CHECK(outline_of({}, first).size_bytes() + part_of(first).later_bytes == bytes.size());
  CHECK_FALSE(part_of(last).is_first);
  etcdserverpb::WatchResponse message;
  REQUIRE(message.ParseFromString(bytes));
  CHECK(message.SerializeAsString() == bytes);
  REQUIRE(message.events_size() == 2);
  CHECK(message.events(1).prev_kv().value() == event->kv.value);
  const MessageType& type = message_type(message.GetTypeName());
  JsonEncoder encoder(type, "<");
  std::string text = drain_as_json(encoder, outline_of({}, first), 100);
  text += drain_as_json(encoder, outline_of({}, last), 100);
  encoder.end();
  CHECK(text + encoder.text() == "<" + to_json(type, encode({}, whole)));
  Outline outline = outline_of({}, first);
  (void)outline.next();
  CHECK(outline.next().data() == event->kv.value.data());
}

}  // namespace
}  // namespace whitewater::api
