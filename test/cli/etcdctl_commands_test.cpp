#include "catch.hpp"
#include "run_command.hpp"

using namespace whitewater::cli;

namespace {

// An answer that ends with its connection.
std::string stream(const std::vector<std::string>& lines) {
  std::string text = "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n\r\n";
  for (const auto& line : lines) text += line + "\n";
  return text;
}

std::string changed(int revision) {
  return R"({"result":{"header":{"revision":"9"},"events":[{"kv":{"key":"aw==","value":"dg==","mod_revision":")" +
         std::to_string(revision) + "\"}}]}}";
}

const std::string begun = R"({"result":{"header":{"revision":"5"},"created":true}})";
const std::string compacted = R"({"result":{"canceled":true,"compact_revision":"20"}})";

}  // namespace

TEST_CASE("a watch whose member stops goes on at the next endpoint behind the last event") {
  ScriptedServer first({stream({begun, changed(6)})});
  ScriptedServer second({stream({begun, changed(6), changed(7), compacted})});
  const auto watched = run({"watch", "k", "--endpoints", first.endpoint() + "," + second.endpoint()});
  CHECK(watched.exit == 5);
  CHECK(watched.out == "PUT\nk\nv\nPUT\nk\nv\n");
  REQUIRE(second.requests().size() == 1);
  CHECK(second.requests().front().find(R"("start_revision":"7")") != std::string::npos);
}

TEST_CASE("an endpoint that does not know watches ends the watch with its answer") {
  ScriptedServer server({answer(404, R"({"code":5,"message":"Not Found"})")});
  CHECK(run({"watch", "k", "--endpoints", server.endpoint()}).exit == 5);
}

TEST_CASE("the command of a watch runs for each event, and its failure ends the watch") {
  ScriptedServer server({stream({begun, changed(6), changed(7)})});
  const auto watched =
      run({"watch", "k", "--endpoints", server.endpoint(), "--", "sh", "-c",
           "echo $ETCD_WATCH_REVISION $ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY $ETCD_WATCH_VALUE; exit 3"});
  CHECK(watched.exit == 1);
  CHECK(watched.out == "PUT\nk\nv\n9 \"PUT\" \"k\" \"v\"\n");
}

TEST_CASE("a lock is held while the command runs, and given back with its lease") {
  ScriptedServer server({answer(200, R"({"ID":"255","TTL":"60"})"),
                         answer(200, R"({"header":{"revision":"9"},"succeeded":true})"), answer(200, "{}"),
                         answer(200, R"({"kvs":[{"key":"bi9mZg=="}]})"), answer(200, "{}")});
  const auto locked = run(
      {"lock", "n", "--endpoints", server.endpoint(), "--", "sh", "-c", "echo $ETCD_LOCK_KEY $ETCD_LOCK_REV; exit 7"});
  CHECK(locked.exit == 7);
  CHECK(locked.out == "n/ff 9\n");
  REQUIRE(server.requests().size() == 5);
  CHECK(server.requests().back().find("/v3/lease/revoke") != std::string::npos);
  CHECK(server.requests().back().find(R"({"ID":"255"})") != std::string::npos);
}

TEST_CASE("a lock that cannot be asked for has etcdctl's exit code") {
  ScriptedServer server({answer(400, R"({"code":3,"message":"no"})")});
  CHECK(run({"lock", "n", "--endpoints", server.endpoint()}).exit == 1);
}

TEST_CASE("a lease is renewed until it is gone") {
  const std::string gone = answer(200, R"({"result":{"header":{},"ID":"255"}})");
  ScriptedServer server({answer(200, R"({"result":{"header":{},"ID":"255","TTL":"1"}})"), gone, gone});
  const auto kept = run({"lease", "keep-alive", "ff", "--endpoints", server.endpoint()});
  CHECK(kept.exit == 0);
  CHECK(kept.out == "lease 00000000000000ff keepalived with TTL(1)\nlease 00000000000000ff expired or revoked.\n");
  CHECK(run({"lease", "keep-alive", "ff", "--once", "--endpoints", server.endpoint()}).exit == 2);
}

TEST_CASE("every alarm that is listed is disarmed") {
  ScriptedServer server({answer(200, R"({"alarms":[{"memberID":"7","alarm":"NOSPACE"}]})"), answer(200, "{}")});
  const auto disarmed = run({"alarm", "disarm", "--endpoints", server.endpoint()});
  CHECK(disarmed.exit == 0);
  CHECK(disarmed.out == "memberID:7 alarm:NOSPACE \n");
  CHECK(server.requests().back().find(R"({"action":"DEACTIVATE","memberID":"7","alarm":"NOSPACE"})") !=
        std::string::npos);
}
