// The JSON codec on every message that the .proto files describe, and the methods that they state.
#include <boost/json.hpp>

#include "api/call.hpp"
#include "api/fields.hpp"
#include "api/proto/rpc.pb.h"
#include "catch.hpp"

namespace whitewater::api {
namespace {

using test::fields;
using test::response_fields;
using test::Texts;

// A value in every field, and two in every list. Of each oneof it has the member number `choice`, or the last one.
std::string filled(const MessageType& type, std::size_t choice, int depth = 0) {
  std::string wire;
  std::size_t member = 0;
  const auto members = std::ranges::count_if(type.fields, [](const FieldType& one) { return !one.oneof.empty(); });
  for (const FieldType& field : type.fields) {
    if (!field.oneof.empty() && member++ != std::min(choice, static_cast<std::size_t>(members) - 1)) continue;
    for (int i = 0; i < (field.is_repeated ? 2 : 1); ++i) {
      using enum FieldType::Kind;
      if (field.kind == message) {
        if (depth < 4) base::append_field(wire, field.number, filled(*field.message, choice, depth + 1));
      } else if (field.kind == string || field.kind == bytes) {
        base::append_field(wire, field.number, field.kind == string ? "\"\xc3\xbc\n" : std::string(200, '\xff'));
      } else if (field.kind == enumeration) {
        base::append_field(wire, field.number, field.values.back().number);
      } else {
        base::append_field(wire, field.number, field.kind == boolean ? 1 : field.kind == uint32 ? 4'000'000'000 : -2);
      }
    }
  }
  return wire;
}

TEST_CASE("every field of every request and response comes back from JSON as it was") {
  for (const Method& method : methods()) {
    for (const MessageType* type : {method.request, method.response}) {
      for (std::size_t choice = 0; choice < 5; ++choice) {
        const std::string wire = filled(*type, choice);
        const std::string json = to_json(*type, wire);
        INFO(type->name << ": " << json);
        CHECK(boost::json::parse(json).is_object());
        const auto again = from_json(*type, json);
        REQUIRE(again.has_value());
        CHECK(*again == wire);
      }
    }
  }
}

TEST_CASE("a zero is kept in a list and in a oneof, and nowhere else") {
  const MessageType& compare = message_type("etcdserverpb.Compare");
  CHECK(to_json(compare, *from_json(compare, R"({"result":"EQUAL","key":"","version":0})")) == R"({"version":"0"})");
  etcdserverpb::WatchCreateRequest watch;
  watch.add_filters(etcdserverpb::WatchCreateRequest::NOPUT);
  watch.add_filters(etcdserverpb::WatchCreateRequest::NODELETE);
  CHECK(to_json(message_type(watch.GetTypeName()), watch.SerializeAsString()) == R"({"filters":["NOPUT","NODELETE"]})");
}

TEST_CASE("a number of 32 bits is no string, and has its bounds") {
  const MessageType& type = message_type("etcdserverpb.HashResponse");
  CHECK(to_json(type, *from_json(type, R"({"hash":"4294967295"})")) == R"({"hash":4294967295})");
  CHECK(from_json(type, R"({"hash":4294967296})").error().message.ends_with("uint32 field hash"));
  CHECK(from_json(type, R"({"hash":-1})").has_error());
}

TEST_CASE("a list of members has etcd's names") {
  const ResponseHeader header{.cluster_id = 1, .member_id = 2, .revision = 0, .raft_term = 4};
  const std::vector members{fields(2, "a", "http://a:8090", Texts{"http://a:2379", "http://a:8090"}),
                            fields(5, "", "http://b:8090", "", true)};
  CHECK(json_of("MemberListResponse", header, response_fields(members)) ==
        R"({"header":{"cluster_id":"1","member_id":"2","raft_term":"4"},"members":[)"
        R"({"ID":"2","name":"a","peerURLs":["http://a:8090"],"clientURLs":["http://a:2379","http://a:8090"]},)"
        R"({"ID":"5","peerURLs":["http://b:8090"],"isLearner":true}]})");
  CHECK(json_of("MemberListResponse", header, fields()) ==
        R"({"header":{"cluster_id":"1","member_id":"2","raft_term":"4"}})");
  CHECK(json_of("DefragmentResponse", {}, fields()) == "{}");
}

TEST_CASE("a status prints every field in the order of the message") {
  const auto status =
      response_fields("3.6.17", 10, 2, 7, 4, 6, "memberID:2 alarm:NOSPACE ", 9, true, "3.6.0", 2147483648, fields());
  CHECK(
      json_of("StatusResponse", {.cluster_id = 1, .member_id = 2, .revision = 3, .raft_term = 4}, status) ==
      R"({"header":{"cluster_id":"1","member_id":"2","revision":"3","raft_term":"4"},"version":"3.6.17","dbSize":"10",)"
      R"("leader":"2","raftIndex":"7","raftTerm":"4","raftAppliedIndex":"6","errors":["memberID:2 alarm:NOSPACE "],)"
      R"("dbSizeInUse":"9","isLearner":true,"storageVersion":"3.6.0","dbSizeQuota":"2147483648","downgradeInfo":{}})");
}

TEST_CASE("a method has the paths, streams and options of its rpc") {
  const Method& revoke = *find_method("/etcdserverpb.Lease/LeaseRevoke");
  CHECK(revoke.http_paths == std::vector<std::string_view>{"/v3/lease/revoke", "/v3/kv/lease/revoke"});
  CHECK(find_method_at("/v3/kv/lease/revoke") == &revoke);
  CHECK(revoke.request->name == "etcdserverpb.LeaseRevokeRequest");
  CHECK_FALSE((revoke.takes_stream || revoke.gives_stream || revoke.may_wait_long));
  CHECK(find_method_at("/v3/lock/lock")->may_wait_long);
  CHECK(find_method_at("/v3/watch")->takes_stream);
  CHECK(find_method_at("/v3/election/observe")->gives_stream);
  CHECK_FALSE(find_method_at("/v3/election/observe")->takes_stream);
  CHECK(find_method("/etcdserverpb.KV/Rename") == nullptr);
}

}  // namespace
}  // namespace whitewater::api
