#include "cli/watch_fsm.hpp"

#include "catch.hpp"

using namespace whitewater::cli;

namespace {

using Next = WatchFsm::Next;

std::string created(int revision) {
  return R"({"result":{"header":{"revision":")" + std::to_string(revision) + R"("},"created":true}})";
}

// One event for each revision, of the key "k".
std::string events(const std::vector<int>& revisions) {
  std::string list;
  for (const int revision : revisions) {
    list += (list.empty() ? "" : ",") + std::string(R"({"kv":{"key":"aw==","mod_revision":")") +
            std::to_string(revision) + "\"}}";
  }
  return R"({"result":{"header":{"revision":"99"},"events":[)" + list + "]}}";
}

int count(const WatchFsm::Step& step) { return step.response ? step.response->events_size() : 0; }

}  // namespace

TEST_CASE("a watch from now on goes on behind the revision at which it began") {
  WatchFsm fsm({"k"});
  CHECK(fsm.request(false).body == R"({"create_request":{"key":"aw==","progress_notify":true}})");
  CHECK_FALSE(fsm.on_line(200, created(7)).response);
  CHECK(fsm.request(false).body == R"({"create_request":{"key":"aw==","start_revision":"8","progress_notify":true}})");
}

TEST_CASE("a watch goes on behind its last event, and shows no event twice") {
  WatchFsm fsm({"k", "", 3});
  CHECK(fsm.on_line(200, created(9)).next == Next::wait);
  CHECK(count(fsm.on_line(200, events({3, 5, 5}))) == 3);
  CHECK(fsm.request(false).body.find(R"("start_revision":"6")") != std::string::npos);
  CHECK(count(fsm.on_line(200, events({5, 6}))) == 1);
  CHECK_FALSE(fsm.on_line(200, events({4, 6})).response);
  CHECK(fsm.request(false).body.find(R"("start_revision":"7")") != std::string::npos);
}

TEST_CASE("progress moves a watch on, and never back") {
  WatchFsm fsm({"k", "", 3});
  const auto progress = fsm.on_line(200, R"({"result":{"header":{"revision":"20"},"watch_id":"-1"}})");
  REQUIRE(progress.response);
  CHECK(is_progress(*progress.response));
  CHECK(fsm.request(true).body ==
        "{\"create_request\":{\"key\":\"aw==\",\"start_revision\":\"20\",\"progress_notify\":true}}\n"
        "{\"progress_request\":{}}");
  CHECK(fsm.on_line(200, R"({"result":{"header":{"revision":"12"}}})").next == Next::wait);
  CHECK(fsm.request(false).body.find(R"("start_revision":"21")") != std::string::npos);
}

TEST_CASE("progress that nobody has asked for moves a watch on without being shown") {
  const char* progress = R"({"result":{"header":{"revision":"20"}}})";
  WatchFsm quiet({"k"});
  CHECK_FALSE(quiet.on_line(200, progress).response);
  CHECK(quiet.request(false).body.find(R"("start_revision":"21")") != std::string::npos);
  WatchFsm asked({"k", "", 0, false, true});
  CHECK(asked.on_line(200, progress).response);
}

TEST_CASE("a member that cannot serve the watch now is left, a refusal ends it") {
  WatchFsm fsm({"k"});
  CHECK(fsm.on_line(200, R"({"error":{"code":14,"message":"etcdserver: no leader"}})").next == Next::resume);
  CHECK(fsm.on_line(200, R"({"error":{"grpc_code":14,"message":"etcdserver: no leader"}})").next == Next::resume);
  CHECK(fsm.on_line(200, R"({"error":{"code":7,"message":"permission denied"}})").next == Next::finished);
  CHECK(fsm.on_line(503, R"({"code":14,"message":"etcdserver: no leader"})").next == Next::resume);
  CHECK(fsm.on_line(404, R"({"code":5,"message":"Not Found"})").next == Next::finished);
  for (const char* senseless : {"", "[]", "{}", "<html>", R"({"result":7})"}) {
    const auto step = fsm.on_line(200, senseless);
    CHECK(step.next == Next::resume);
    CHECK_FALSE(step.problem.empty());
  }
}

TEST_CASE("a watch of a history that is gone ends and says where the history begins") {
  WatchFsm fsm({"k", "", 3});
  const auto step = fsm.on_line(200, R"({"result":{"header":{},"canceled":true,"compact_revision":"12"}})");
  CHECK(step.next == Next::finished);
  CHECK(step.problem.find("begins at revision 12") != std::string::npos);
  const auto refused = fsm.on_line(
      200,
      R"({"result":{"created":true,"canceled":true,"watch_id":"-1","cancel_reason":"mvcc: watcher range is empty"}})");
  CHECK(refused.next == Next::finished);
  CHECK(refused.problem == "mvcc: watcher range is empty");
}

TEST_CASE("the range of a watch is that of get") {
  CHECK(watch_range_of("k", false).range_end.empty());
  CHECK(watch_range_of("k", true).range_end == "l");
  CHECK(watch_range_of("", true).range_end == std::string(1, '\0'));
}
