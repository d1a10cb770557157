#include "cli/etcdctl_print.hpp"

#include "catch.hpp"
#include "client/messages.hpp"
#include "run_command.hpp"

using namespace whitewater::cli;

namespace {

template <class Response>
std::string shown_as(Output output, const char* json) {
  const Response response = whitewater::client::message_in<Response>(json).value();
  if constexpr (std::is_same_v<Response, etcdserverpb::WatchResponse>) {
    return format_answer(output, response);
  } else {
    return format_answer(output, response, json);
  }
}

constexpr const char* events =
    R"({"header":{"cluster_id":"18446744073709551615","revision":"7"},"events":[{"type":"DELETE","kv":{"key":"aw==","mod_revision":"7"},"prev_kv":{"key":"aw==","value":"dg=="}}]})";
constexpr const char* transaction =
    R"({"header":{"revision":"7"},"succeeded":true,"responses":[{"response_put":{"header":{"revision":"7"}}},{"response_range":{"kvs":[{"key":"aw==","value":"dg=="}],"count":"1"}},{"response_delete_range":{"deleted":"1"}}]})";

}  // namespace

TEST_CASE("plain lines are those of etcdctl") {
  CHECK(shown_as<etcdserverpb::WatchResponse>(Output::simple, events) == "DELETE\nk\nv\nk\n\n");
  CHECK(shown_as<etcdserverpb::TxnResponse>(Output::simple, transaction) == "SUCCESS\n\nOK\n\nk\nv\n\n1\n");
  CHECK(shown_as<etcdserverpb::TxnResponse>(Output::simple, "{}") == "FAILURE\n");
  CHECK(run_against(R"({"ID":"255","TTL":"60"})", {"lease", "grant", "60"}).out ==
        "lease 00000000000000ff granted with TTL(60s)\n");
  CHECK(run_against(R"({"ID":"255","TTL":"-1"})", {"lease", "timetolive", "ff"}).out ==
        "lease 00000000000000ff already expired\n");
  CHECK(run_against(R"({"alarms":[{"memberID":"9","alarm":"NOSPACE"}]})", {"alarm", "list"}).out ==
        "memberID:9 alarm:NOSPACE \n");
}

TEST_CASE("etcdctl's JSON has numbers as numbers and names of its own") {
  CHECK(
      shown_as<etcdserverpb::WatchResponse>(Output::etcd_json, events) ==
      R"({"Header":{"cluster_id":18446744073709551615,"revision":7},"Events":[{"type":1,"kv":{"key":"aw==","mod_revision":7},"prev_kv":{"key":"aw==","value":"dg=="}}],"CompactRevision":0,"Canceled":false,"Created":false})"
      "\n");
  CHECK(
      shown_as<etcdserverpb::TxnResponse>(Output::etcd_json, transaction) ==
      R"({"header":{"revision":7},"succeeded":true,"responses":[{"Response":{"response_put":{"header":{"revision":7}}}},{"Response":{"response_range":{"kvs":[{"key":"aw==","value":"dg=="}],"count":1}}},{"Response":{"response_delete_range":{"deleted":1}}}]})"
      "\n");
  CHECK(run_against(R"({"header":{"revision":"7"},"leases":[{"ID":"5"}]})", {"lease", "list", "-w", "json"}).out ==
        "{\"revision\":7,\"leases\":[{\"id\":5}]}\n");
}

TEST_CASE("a number that the server did not write as one stays a text") {
  CHECK(run_against(R"({"header":{"revision":"7,\"x\":1"}})", {"put", "k", "v", "-w", "json"}).out ==
        "{\"header\":{\"revision\":\"7,\\\"x\\\":1\"}}\n");
}

TEST_CASE("the form fields has a line for each value") {
  const auto text = shown_as<etcdserverpb::WatchResponse>(Output::fields, events);
  CHECK(text.find("\"Revision\" : 7\n\"RaftTerm\" : 0\n\"Type\" : DELETE\n\"PrevKey\" : \"k\"\n") != std::string::npos);
  CHECK(shown_as<etcdserverpb::RangeResponse>(Output::fields, R"({"count":"3"})")
            .ends_with("\"More\" : false\n\"Count\" : 3\n"));
}
