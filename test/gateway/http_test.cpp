// The API in JSON, against services on a replica without a cluster. The same calls run with the gateway on the services'
// thread and on another one.
#include <boost/json.hpp>

#include "api/json/base64.hpp"
#include "gateway/context.hpp"
#include "gateway/http/gateway.hpp"
#include "net/http_fixture.hpp"
#include "service/far_services.hpp"

namespace whitewater::gateway {
namespace {

using net::fixture::run_on_reactor;

struct JsonPort {
  JsonPort(net::Executor executor, service::Boundary& services)
      : gateway({}, services, watchdog),
        server(executor, gateway, watchdog, answers, {}),
        port(executor, {.peer = nullptr, .http1 = &server, .http2 = nullptr}, watchdog) {}

  // The whole answer, with its head.
  [[nodiscard]] net::Awaitable<std::string> post(const std::string& path, const std::string& body,
                                                 const std::string& fields = {}) const {
    return net::fixture::talk(port.endpoint(),
                              "POST " + path + " HTTP/1.0\r\n" + fields +
                                  "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body,
                              base::seconds(5));
  }

  net::Watchdog watchdog;
  net::MemoryShare answers;
  HttpGateway gateway;
  net::HttpServer server;
  net::fixture::Port port;
};

boost::json::value body_of(const std::string& answer) {
  return boost::json::parse(answer.substr(answer.find("\r\n\r\n")));
}

net::Awaitable<void> check_calls(JsonPort* json) {
  std::string value;
  api::append_base64(value, std::string(100'000, 'v'));
  for (const char* key : {"YQ==", "Yg==", "Yw=="}) {
    const std::string stored =
        co_await json->post("/v3/kv/put", R"({"key":")" + std::string(key) + R"(","value":")" + value + "\"}");
    CHECK(stored.starts_with("HTTP/1.0 200 OK\r\nContent-Type: application/json\r\n"));
    CHECK(stored.find("Grpc-Metadata-Content-Type: application/grpc\r\n") != std::string::npos);
  }
  const std::string all = R"({"key":"AA==","range_end":"AA==","prev_kv":true})";
  const auto range = body_of(co_await json->post("/v3/kv/range", all));
  CHECK(range.at("count") == "3");
  CHECK(range.at("kvs").at(2).at("value").as_string() == value);
  const std::string renewals = co_await json->post("/v3/lease/keepalive", R"({"ID":7}{"ID":8})");
  CHECK(renewals.find(R"("ID":"7"}})") < renewals.find(R"("ID":"8"}})"));
  CHECK(renewals.ends_with("\"ID\":\"8\"}}\n"));
  CHECK(body_of(co_await json->post("/v3/kv/deleterange", all)).at("prev_kvs") == range.at("kvs"));
  CHECK(body_of(co_await json->post("/v3/maintenance/defragment", "")).as_object().empty());
  const std::string refused = co_await json->post("/v3/kv/put", "{}");
  CHECK(refused.starts_with("HTTP/1.0 400 "));
  CHECK(refused.find("Grpc-Metadata") == std::string::npos);
  CHECK((co_await json->post("/metrics", "")).find("grpc_method=\"Put\"} 4\n") != std::string::npos);
  co_await json->port.stop();
}

TEST_CASE("short and long answers, streams, refusals and pages come over HTTP") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    service::test::SoloServices solo(executor);
    JsonPort json(executor, solo.services.boundary());
    co_await check_calls(&json);
  });
}

net::Awaitable<void> check_damage(JsonPort* json, std::function<void(kv::Revision)> damage) {
  std::string value;
  api::append_base64(value, std::string(100'000, 'v'));
  for (const char* key : {"YQ==", "Yg==", "Yw==", "ZA==", "ZQ==", "Zg=="}) {
    (void)co_await json->post("/v3/kv/put", R"({"key":")" + std::string(key) + R"(","value":")" + value + "\"}");
  }
  const std::string all = R"({"key":"AA==","range_end":"AA=="})";
  damage(7);
  const std::string cut = co_await json->post("/v3/kv/range", all);
  CHECK((cut.starts_with("HTTP/1.0 200 ") && cut.find("count") == std::string::npos));
  damage(2);
  for (const std::string& request : {all, std::string(R"({"key":"YQ=="})")}) {
    const std::string refused = co_await json->post("/v3/kv/range", request);
    CHECK(refused.starts_with("HTTP/1.0 503 "));
    CHECK(body_of(refused).at("reason").as_string().starts_with("this member's store is damaged"));
  }
  CHECK((co_await json->post("/v3/kv/range", R"({"key":"Yg=="})")).starts_with("HTTP/1.0 200 "));
  co_await json->port.stop();
}

void damage_revision(service::test::SoloServices& solo, kv::Revision revision) {
  solo.host.solo->persist_store();
  solo.host.solo->damage_revision(revision);
}

TEST_CASE("an answer in JSON that meets damage is refused, or cut off once it has begun") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    service::test::SoloServices solo(executor);
    JsonPort json(executor, solo.services.boundary());
    co_await check_damage(&json, [&](kv::Revision revision) { damage_revision(solo, revision); });
  });
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    service::test::FarServices far(executor);
    JsonPort json(executor, far.boundary());
    co_await check_damage(&json, [&](kv::Revision revision) {
      far.ask([revision](service::test::SoloServices& solo) { damage_revision(solo, revision); });
    });
  });
}

TEST_CASE("a call in JSON that requires a leader is refused at once without one") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    service::test::SoloServices solo(executor);
    solo.host.solo = std::make_unique<service::test::SoloReplica>(false);
    JsonPort json(executor, solo.services.boundary());
    const std::string local = R"({"key":"YQ==","serializable":true})";
    CHECK((co_await json.post("/v3/kv/range", local)).starts_with("HTTP/1.0 200 "));
    for (const char* path : {"/v3/kv/range", "/v3/lease/keepalive", "/metrics"}) {
      const std::string answer = co_await json.post(path, local, "Grpc-Metadata-Hasleader: true\r\n");
      CHECK(answer.starts_with("HTTP/1.0 503 "));
      CHECK(answer.find("etcdserver: no leader") != std::string::npos);
    }
    co_await json.port.stop();
  });
}

TEST_CASE("a call in JSON ends at its deadline, and gives up what it waited for") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    service::test::SoloServices solo(executor);
    JsonPort json(executor, solo.services.boundary());
    const std::string lock = R"({"name":"am9i"})";
    CHECK((co_await json.post("/v3/lock/lock", lock, "Grpc-Timeout: 1H\r\n")).starts_with("HTTP/1.0 200 "));
    const std::string late = co_await json.post("/v3/lock/lock", lock, "Grpc-Timeout: 50m\r\n");
    CHECK(late.starts_with("HTTP/1.0 504 "));
    CHECK(body_of(late).at("code") == 4);
    co_await solo.tasks.join();
    CHECK(body_of(co_await json.post("/v3/kv/range", R"({"key":"AA==","range_end":"AA=="})")).at("count") == "1");
    const std::string watch =
        co_await json.post("/v3/watch", R"({"create_request":{"key":"YQ=="}})", "Grpc-Timeout: 50m\r\n");
    CHECK(watch.find("\"created\":true}}\n{\"error\":{\"grpc_code\":4,") != std::string::npos);
    co_await json.port.stop();
  });
}

TEST_CASE(
    "S66: another site's page is neither the user nor the member of a certificate, and without auth it is refused") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    service::test::SoloServices solo(executor);
    net::Watchdog watchdog;
    HttpGateway gateway({}, solo.services.boundary(), watchdog);
    for (const std::string_view site : {"same-origin", "same-site", "cross-site"}) {
      const bool is_own = site == "same-origin";
      net::HttpRequest request;
      request.method = "POST";
      request.headers.add("Sec-Fetch-Site", site);
      request.body = R"({"key":"YQ=="})";
      request.origin = std::make_shared<const net::Origin>(
          net::Origin{.common_name = "root", .has_certificate = true, .is_member = true});
      const service::Caller caller = context_of(request.headers, request.origin).caller;
      CHECK(service::is_member(caller) == is_own);
      CHECK(caller.origin->common_name == (is_own ? "root" : ""));
      for (const char* target : {"/v3/kv/put", "/whitewater/peers/open", "/whitewater/restore"}) {
        request.target = target;
        CHECK((co_await gateway.handle(request)).status == (is_own ? 200 : 403));
      }
    }
  });
}

TEST_CASE("the same calls come through a network thread") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    service::test::FarServices far(executor);
    JsonPort json(executor, far.boundary());
    co_await check_calls(&json);
  });
}

}  // namespace
}  // namespace whitewater::gateway
