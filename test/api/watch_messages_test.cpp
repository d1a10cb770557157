// The messages of etcd's service Watch in JSON.
#include "api/call.hpp"
#include "catch.hpp"

using namespace whitewater;
using api::WatchRequest;

namespace {

api::RequestOrRefusal decode(std::string_view json) {
  return api::decode_json_request(*api::find_method_at("/v3/watch"), json);
}

WatchRequest read(std::string_view json) {
  INFO(json);
  auto request = decode(json);
  if (!request) FAIL("refused: " << request.error().message);
  return std::get<WatchRequest>(std::move(*request));
}

std::string refused(std::string_view json) {
  const auto request = decode(json);
  return request ? "accepted" : request.error().message;
}

api::SharedEvent event(bool is_delete, kv::KeyValue kv) {
  return std::make_shared<const api::HeldEvent>(api::WatchEvent{is_delete, std::move(kv)});
}

}  // namespace

TEST_CASE("every field of a watch's creation is read under both of its names") {
  const api::WatchCreateRequest all{.key = "a",
                                    .range_end = "b",
                                    .start_revision = 7,
                                    .progress_notify = true,
                                    .no_put = true,
                                    .no_delete = true,
                                    .prev_kv = true,
                                    .watch_id = 9,
                                    .fragment = true};
  CHECK(read(R"({"create_request":{"key":"YQ==","range_end":"Yg==","start_revision":"7","progress_notify":true,)"
             R"("filters":["NOPUT","NODELETE"],"prev_kv":true,"watch_id":"9","fragment":true}})") == WatchRequest(all));
  CHECK(read(R"({"createRequest":{"key":"YQ","rangeEnd":"Yg","startRevision":7,"progressNotify":true,)"
             R"("filters":[0,1,1],"prevKv":true,"watchId":9,"fragment":true}})") == WatchRequest(all));
}

TEST_CASE("a filter that is not known filters nothing") {
  const auto request = read(R"({"create_request":{"filters":["NOSUCH",5,"NODELETE"]}})");
  CHECK_FALSE(std::get<api::WatchCreateRequest>(request).no_put);
  CHECK(std::get<api::WatchCreateRequest>(request).no_delete);
  CHECK(refused(R"({"create_request":{"filters":"NOPUT"}})") != "accepted");
  CHECK(refused(R"({"create_request":{"filters":[true]}})") != "accepted");
}

TEST_CASE("the other requests of a watch, and one without a member that is known") {
  CHECK(read(R"({"cancel_request":{"watch_id":"3"}})") == WatchRequest(api::WatchCancelRequest{3}));
  CHECK(read(R"({"cancelRequest":{"watchId":3}})") == WatchRequest(api::WatchCancelRequest{3}));
  CHECK(read(R"({"progress_request":{}})") == WatchRequest(api::WatchProgressRequest{}));
  CHECK(read(R"({"progressRequest":{}})") == WatchRequest(api::WatchProgressRequest{}));
  for (const char* empty : {"", "{}", R"({"create_request":null})", R"({"later_request":{}})"}) {
    CHECK(std::holds_alternative<std::monostate>(read(empty)));
  }
  CHECK(refused(R"({"create_request":{},"progress_request":{}})").find("a second member of the oneof") !=
        std::string::npos);
}

TEST_CASE("a watch's response prints what is not zero, and a put without its type") {
  const api::ResponseHeader header{.revision = 5};
  CHECK(api::json_of("WatchResponse", header, api::WatchResponse{.is_created = true}) ==
        R"({"header":{"revision":"5"},"created":true})");
  CHECK(api::json_of("WatchResponse", {},
                     api::WatchResponse{.watch_id = 2, .is_canceled = true, .compact_revision = 4}) ==
        R"({"header":{},"watch_id":"2","canceled":true,"compact_revision":"4"})");
  CHECK(api::json_of(
            "WatchResponse", header,
            api::WatchResponse{.watch_id = -1, .is_created = true, .is_canceled = true, .cancel_reason = "why"}) ==
        R"({"header":{"revision":"5"},"watch_id":"-1","created":true,"canceled":true,"cancel_reason":"why"})");
  api::WatchResponse events{.watch_id = 1, .is_fragment = true};
  events.events = {event(false, {.key = "a", .create_revision = 4, .mod_revision = 4, .version = 1, .value = "x"}),
                   event(true, {.key = "b", .mod_revision = 5})};
  CHECK(api::json_of("WatchResponse", header, events) ==
        R"({"header":{"revision":"5"},"watch_id":"1","fragment":true,"events":[)"
        R"({"kv":{"key":"YQ==","create_revision":"4","mod_revision":"4","version":"1","value":"eA=="}},)"
        R"({"type":"DELETE","kv":{"key":"Yg==","mod_revision":"5"}}]})");
  events.is_fragment = false;
  events.previous = {nullptr, event(false, {.key = "b", .create_revision = 2, .mod_revision = 2, .version = 1})};
  CHECK(api::json_of("WatchResponse", header, events) ==
        R"({"header":{"revision":"5"},"watch_id":"1","events":[)"
        R"({"kv":{"key":"YQ==","create_revision":"4","mod_revision":"4","version":"1","value":"eA=="}},)"
        R"({"type":"DELETE","kv":{"key":"Yg==","mod_revision":"5"},)"
        R"("prev_kv":{"key":"Yg==","create_revision":"2","mod_revision":"2","version":"1"}}]})");
}
