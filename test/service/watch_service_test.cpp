// WatchService as a client sees it, one case for each rule of etcd's watches. What the client reads is written as one line
// for each response: "0 created @1", "0 @2: a=x" with the revision of the header.
#include "service/watch_service.hpp"

#include <deque>

#include "kv/command_codec.hpp"
#include "kv/store_harness.hpp"
#include "net/reactor_fixture.hpp"
#include "service/solo_host.hpp"
#include "watch/joined_parts.hpp"

namespace whitewater::service {
namespace {

using api::WatchCancelRequest;
using api::WatchCreateRequest;
using api::WatchProgressRequest;
using net::fixture::eventually;
using net::fixture::run_on_reactor;

const std::string from_key_end(1, '\0');

std::string show(const kv::KeyValue& kv) { return kv.key + "=" + kv.value; }

std::string show(const Reply<api::WatchResponse>& reply) {
  const api::WatchResponse& response = reply.response;
  std::string out = std::to_string(response.watch_id);
  if (response.is_created) out += " created";
  if (response.is_canceled) out += " canceled";
  if (response.compact_revision != 0) out += " compacted at " + std::to_string(response.compact_revision);
  if (response.is_fragment) out += " fragment";
  out += " @" + std::to_string(reply.header.revision);
  if (!response.cancel_reason.empty()) out += " " + response.cancel_reason;
  for (std::size_t i = 0; i < response.events.size(); ++i) {
    out += i == 0 ? ": " : ", ";
    const api::WatchEvent& event = *response.events[i];
    out += event.is_delete ? event.kv.key + " deleted" : show(event.kv);
    if (i < response.previous.size() && response.previous[i]) out += " before " + show(response.previous[i]->kv);
  }
  return out;
}

// The client: sends what the test says, and takes responses while it is not told to be slow.
class FakeStream final : public WatchService::Stream {
 public:
  explicit FakeStream(net::Executor executor) : sent_(executor), taking_(executor) {}

  void send(api::WatchRequest request) {
    requests_.push_back(std::move(request));
    sent_.notify();
  }
  void half_close() {
    is_half_closed_ = true;
    sent_.notify();
  }
  void set_slow(bool is_slow) {
    is_slow_ = is_slow;
    if (!is_slow) taking_.notify();
  }
  // The next `count` lines.
  net::Awaitable<std::string> lines(std::size_t count) {
    CHECK(co_await eventually([&] { return lines_.size() >= count; }));
    std::string out;
    for (; count > 0 && !lines_.empty(); --count, lines_.pop_front()) {
      if (!out.empty()) out += '\n';
      out += lines_.front();
    }
    co_return out;
  }
  net::Awaitable<std::string> line() { return lines(1); }
  // Nothing comes for a while.
  net::Awaitable<bool> is_silent() {
    co_await net::sleep_for(base::milliseconds(20));
    co_return lines_.empty();
  }

  net::Awaitable<std::optional<api::WatchRequest>> read() override {
    while (requests_.empty() && !is_half_closed_) co_await sent_.wait();
    if (requests_.empty()) co_return std::nullopt;
    api::WatchRequest request = std::move(requests_.front());
    requests_.pop_front();
    co_return request;
  }
  net::Awaitable<void> write(Reply<api::WatchResponse> reply) override {
    while (is_slow_) co_await taking_.wait();
    CHECK(reply.header.cluster_id == 0xc1);
    CHECK(reply.header.member_id == 1);
    if (parts_.add(reply.response)) lines_.push_back(show(reply));
  }
  [[nodiscard]] base::Duration stalled_for() const override { return base::seconds(is_slow_ ? 60 : 0); }

 private:
  std::deque<api::WatchRequest> requests_;
  std::deque<std::string> lines_;
  watch::test::JoinedParts parts_;
  net::Event sent_;
  net::Event taking_;
  bool is_half_closed_ = false;
  bool is_slow_ = false;
};

class Watching {
 public:
  explicit Watching(net::Executor executor, WatchOptions options = {})
      : service(executor, counted(options), host), client(executor), tasks_(executor) {
    host.solo->on_revision = [this](kv::Revision revision) { service.on_revision(revision); };
  }
  void begin() { tasks_.spawn(call(&client)); }
  net::Awaitable<void> call(FakeStream* stream) {
    CallContext context;
    context.requires_leader = requires_leader;
    end = co_await service.watch(stream, &context);
    has_ended = true;
  }
  void spawn(net::Awaitable<void> task) { tasks_.spawn(std::move(task)); }
  net::Awaitable<void> stop() {
    tasks_.cancel();
    co_await tasks_.join();
  }

  net::Awaitable<void> apply(kv::Command command) {
    const WriteOutcome outcome = co_await host.solo->write(net::now(), kv::encode_command(command));
    REQUIRE(outcome.response.has_value());
    REQUIRE_FALSE(std::holds_alternative<kv::ErrorCode>(*outcome.response));
  }
  net::Awaitable<void> put(std::string key, std::string value) {
    co_await apply(kv::PutRequest{.key = std::move(key), .value = std::move(value)});
  }
  net::Awaitable<void> erase(std::string key, std::string range_end = {}) {
    co_await apply(kv::DeleteRangeRequest{.key = std::move(key), .range_end = std::move(range_end)});
  }
  net::Awaitable<void> compact(kv::Revision revision) { co_await apply(kv::CompactionRequest{.revision = revision}); }

  test::SoloHost host;
  net::ClientShare clients{1UL << 20};
  WatchService service;
  FakeStream client;
  StreamEnd end;
  bool has_ended = false;
  bool requires_leader = false;

 private:
  WatchOptions counted(WatchOptions options) {
    options.clients = &clients;
    return options;
  }

  net::TaskGroup tasks_;
};

TEST_CASE("S207: previous values that only the disk has are read on other threads") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching watching(executor);
    watching.begin();
    for (const char* key : {"a", "b", "c"}) co_await watching.put(key, "old");
    const kv::ColdDisk& disk = watching.host.solo->make_store_cold();
    watching.client.send(WatchCreateRequest{.key = "a", .range_end = "z", .prev_kv = true});
    CHECK(co_await watching.client.line() == "0 created @4");
    co_await watching.put("a", "new");
    CHECK(co_await watching.client.line() == "0 @5: a=new before a=old");
    co_await watching.erase("b", "z");
    CHECK(co_await watching.client.line() == "0 @6: b deleted before b=old, c deleted before c=old");
    CHECK(disk.own_thread_reads == 0);
    CHECK(disk.other_thread_reads == 3);
    co_await watching.stop();
  });
}

TEST_CASE("a watch is created before its first event, and sees what is written from then on") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching watching(executor);
    watching.begin();
    co_await watching.put("a", "old");
    watching.client.send(WatchCreateRequest{.key = "a"});
    CHECK(co_await watching.client.line() == "0 created @2");
    co_await watching.put("b", "other");
    co_await watching.put("a", "new");
    CHECK(co_await watching.client.line() == "0 @4: a=new");
    co_await watching.erase("a");
    CHECK(co_await watching.client.line() == "0 @5: a deleted");
    co_await watching.stop();
  });
}

TEST_CASE("ids count from 0, a client may choose one, and one that is taken is refused") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching watching(executor);
    watching.begin();
    watching.client.send(WatchCreateRequest{.key = "a"});
    watching.client.send(WatchCreateRequest{.key = "a", .watch_id = 1});
    watching.client.send(WatchCreateRequest{.key = "a"});
    watching.client.send(WatchCreateRequest{.key = "a", .watch_id = 2});
    CHECK(co_await watching.client.lines(4) ==
          "0 created @1\n1 created @1\n2 created @1\n"
          "-1 created canceled @1 mvcc: duplicate watch ID provided on the WatchStream");
    co_await watching.put("a", "x");
    CHECK(co_await watching.client.lines(3) == "0 @2: a=x\n1 @2: a=x\n2 @2: a=x");
    co_await watching.stop();
  });
}

TEST_CASE("ranges are those of a range request, and one without keys is refused") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching watching(executor);
    watching.begin();
    watching.client.send(WatchCreateRequest{.key = "b", .range_end = "d", .watch_id = 10});
    watching.client.send(WatchCreateRequest{.key = "c", .range_end = from_key_end, .watch_id = 11});
    watching.client.send(WatchCreateRequest{.range_end = from_key_end, .watch_id = 12});
    watching.client.send(WatchCreateRequest{.key = "d", .range_end = "d"});
    CHECK(co_await watching.client.lines(4) ==
          "10 created @1\n11 created @1\n12 created @1\n-1 created canceled @1 mvcc: watcher range is empty");
    co_await watching.put("a", "x");
    CHECK(co_await watching.client.line() == "12 @2: a=x");
    co_await watching.put("c", "x");
    CHECK(co_await watching.client.lines(3) == "10 @3: c=x\n11 @3: c=x\n12 @3: c=x");
    co_await watching.stop();
  });
}

TEST_CASE("a watch that begins in the past reads the history, and in the future leaves out what is earlier") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching watching(executor);
    watching.begin();
    for (const char* value : {"1", "2", "3"}) co_await watching.put("a", value);
    watching.client.send(WatchCreateRequest{.key = "a", .start_revision = 3});
    CHECK(co_await watching.client.lines(2) == "0 created @4\n0 @4: a=2, a=3");
    watching.client.send(WatchCreateRequest{.key = "a", .start_revision = 6});
    CHECK(co_await watching.client.line() == "1 created @4");
    watching.client.send(WatchProgressRequest{});
    CHECK(co_await watching.client.is_silent());
    co_await watching.put("a", "5");
    CHECK(co_await watching.client.line() == "0 @5: a=5");
    CHECK(co_await watching.client.is_silent());
    co_await watching.put("a", "6");
    CHECK(co_await watching.client.lines(2) == "0 @6: a=6\n1 @6: a=6");
    CHECK(co_await watching.client.is_silent());
    watching.client.send(WatchProgressRequest{});
    CHECK(co_await watching.client.line() == "-1 @6");
    co_await watching.stop();
  });
}

TEST_CASE(
    "the compact revision can be watched with its tombstone, and an earlier one is cancelled after its creation") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching watching(executor);
    watching.begin();
    co_await watching.put("a", "1");
    co_await watching.erase("a");
    co_await watching.put("b", "1");
    co_await watching.compact(3);
    watching.client.send(WatchCreateRequest{.key = "a", .start_revision = 3});
    CHECK(co_await watching.client.lines(2) == "0 created @4\n0 @4: a deleted");
    watching.client.send(WatchCreateRequest{.key = "a", .start_revision = 2});
    CHECK(co_await watching.client.lines(2) == "1 created @4\n1 canceled compacted at 3 @0");
    watching.client.send(WatchCreateRequest{.key = "a", .start_revision = -1});
    CHECK(co_await watching.client.line() ==
          "-1 created canceled @4 etcdserver: mvcc: required revision has been compacted");
    co_await watching.stop();
  });
}

TEST_CASE("all events of a revision are in one response, in the order of their changes") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching watching(executor);
    watching.begin();
    watching.client.send(WatchCreateRequest{.key = "a", .range_end = "z"});
    CHECK(co_await watching.client.line() == "0 created @1");
    kv::TxnRequest txn;
    txn.success.push_back({kv::PutRequest{.key = "c", .value = "1"}});
    txn.success.push_back({kv::PutRequest{.key = "b", .value = "2"}});
    co_await watching.apply(txn);
    CHECK(co_await watching.client.line() == "0 @2: c=1, b=2");
    co_await watching.erase("a", "z");
    CHECK(co_await watching.client.line() == "0 @3: b deleted, c deleted");
    co_await watching.stop();
  });
}

TEST_CASE("the previous pair comes with changes and deletions, not with creations or from compacted revisions") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching watching(executor);
    watching.begin();
    watching.client.send(WatchCreateRequest{.key = "a", .prev_kv = true});
    co_await watching.client.line();
    co_await watching.put("a", "1");
    CHECK(co_await watching.client.line() == "0 @2: a=1");
    co_await watching.put("a", "2");
    CHECK(co_await watching.client.line() == "0 @3: a=2 before a=1");
    co_await watching.erase("a");
    CHECK(co_await watching.client.line() == "0 @4: a deleted before a=2");
    co_await watching.compact(4);
    watching.client.send(WatchCreateRequest{.key = "a", .start_revision = 4, .prev_kv = true});
    CHECK(co_await watching.client.lines(2) == "1 created @4\n1 @4: a deleted");
    co_await watching.stop();
  });
}

TEST_CASE("filters leave out puts or deletions, and cause no response without events") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching watching(executor);
    watching.begin();
    watching.client.send(WatchCreateRequest{.key = "a", .no_put = true});
    watching.client.send(WatchCreateRequest{.key = "a", .no_delete = true});
    co_await watching.client.lines(2);
    co_await watching.put("a", "1");
    CHECK(co_await watching.client.line() == "1 @2: a=1");
    co_await watching.erase("a");
    CHECK(co_await watching.client.line() == "0 @3: a deleted");
    CHECK(co_await watching.client.is_silent());
    co_await watching.stop();
  });
}

TEST_CASE("a large response is cut into fragments only for a watch that asks for them") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching watching(executor, {.max_request_bytes = 0});  // fragments of 512 KiB
    watching.begin();
    watching.client.send(WatchCreateRequest{.key = "a", .range_end = "z", .prev_kv = true});
    watching.client.send(WatchCreateRequest{.key = "a", .range_end = "z", .prev_kv = true, .fragment = true});
    co_await watching.client.lines(2);
    kv::TxnRequest txn;
    for (const char* key : {"a", "b", "c"}) txn.success.push_back({kv::PutRequest{.key = key, .value = {}}});
    co_await watching.apply(txn);
    CHECK(co_await watching.client.lines(2) == "0 @2: a=, b=, c=\n1 @2: a=, b=, c=");
    const std::string large(200'000, 'x');
    for (auto& operation : txn.success) std::get<kv::PutRequest>(operation.op).value = large;
    co_await watching.apply(txn);
    const std::string a = "a=" + large + " before a=";
    const std::string b = "b=" + large + " before b=";
    const std::string c = "c=" + large + " before c=";
    CHECK((co_await watching.client.line() == "0 @3: " + a + ", " + b + ", " + c));
    CHECK((co_await watching.client.line() == "1 fragment @3: " + a + ", " + b));
    CHECK((co_await watching.client.line() == "1 @3: " + c));
    co_await watching.stop();
  });
}

TEST_CASE("S64: previous values that would fill the memory are cut into fragments for every watch") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching watching(executor, {.whole_bytes_max = 250'000});
    watching.begin();
    watching.client.send(WatchCreateRequest{.key = "a", .range_end = "z", .prev_kv = true});
    watching.client.send(WatchCreateRequest{.key = "a", .range_end = "z"});
    co_await watching.client.lines(2);
    const std::string large(100'000, 'x');
    for (const char* key : {"a", "b", "c"}) {
      co_await watching.put(key, large);
      co_await watching.client.lines(2);
    }
    co_await watching.erase("a", "d");
    CHECK(co_await watching.client.line() ==
          "0 fragment @5: a deleted before a=" + large + ", b deleted before b=" + large);
    CHECK(co_await watching.client.line() == "0 @5: c deleted before c=" + large);
    CHECK(co_await watching.client.line() == "1 @5: a deleted, b deleted, c deleted");
    CHECK(watching.service.events_bytes() == 0);
    co_await watching.stop();
  });
}

TEST_CASE("a cancelled watch is told so without a reason, and an unknown one not at all") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching watching(executor);
    watching.begin();
    watching.client.send(WatchCreateRequest{.key = "a"});
    watching.client.send(WatchCancelRequest{7});
    watching.client.send(std::monostate());
    watching.client.send(WatchCancelRequest{0});
    CHECK(co_await watching.client.lines(2) == "0 created @1\n0 canceled @1");
    co_await watching.put("a", "1");
    CHECK(co_await watching.client.is_silent());
    // The id of a cancelled watch may be chosen again.
    watching.client.send(WatchCreateRequest{.key = "a", .watch_id = 0});
    CHECK(co_await watching.client.line() == "1 created @2");
    co_await watching.stop();
  });
}

TEST_CASE("progress is told for all watches together, behind every event up to its revision") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching watching(executor);
    watching.begin();
    watching.client.send(WatchProgressRequest{});
    CHECK(co_await watching.client.is_silent());
    co_await watching.put("a", "1");
    watching.client.send(WatchCreateRequest{.key = "a", .start_revision = 1});
    watching.client.send(WatchCreateRequest{.key = "b"});
    CHECK(co_await watching.client.lines(3) == "0 created @2\n1 created @2\n0 @2: a=1");
    watching.client.send(WatchProgressRequest{});
    CHECK(co_await watching.client.line() == "-1 @2");
    watching.client.set_slow(true);
    co_await watching.put("a", "2");
    co_await watching.put("a", "3");
    co_await watching.put("c", "1");
    watching.client.send(WatchProgressRequest{});
    CHECK(co_await watching.client.is_silent());
    watching.client.set_slow(false);
    const std::string lines = co_await watching.client.lines(2);
    CHECK((lines == "0 @5: a=2, a=3\n-1 @5" || lines.starts_with("0 @3: a=2\n0 @")));
    co_await watching.stop();
  });
}

TEST_CASE("a watch that asks for it is told of its progress regularly while it has no events") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching watching(executor, {.progress_interval = base::milliseconds(200)});
    watching.begin();
    watching.client.send(WatchCreateRequest{.key = "a"});
    watching.client.send(WatchCreateRequest{.key = "b", .progress_notify = true});
    co_await watching.client.lines(2);
    co_await watching.put("b", "1");
    CHECK(co_await watching.client.line() == "1 @2: b=1");
    const base::Instant began = net::now();
    CHECK(co_await watching.client.line() == "1 @2");
    CHECK(net::now() - began > base::milliseconds(200));
    co_await watching.stop();
  });
}

TEST_CASE("a stream goes on when the client sends no more") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching watching(executor);
    watching.client.send(WatchCreateRequest{.key = "a"});
    watching.client.half_close();
    watching.begin();
    co_await watching.client.line();
    co_await watching.put("a", "1");
    CHECK(co_await watching.client.line() == "0 @2: a=1");
    CHECK_FALSE(watching.has_ended);
    co_await watching.stop();
  });
}

TEST_CASE("before there is a replica a watch is refused, and without a leader only where the caller requires one") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching watching(executor);
    watching.requires_leader = true;
    watching.begin();
    watching.client.send(WatchCreateRequest{.key = "a"});
    CHECK(co_await watching.client.line() == "0 created @1");
    co_await watching.stop();

    Watching leaderless(executor);
    leaderless.host.solo = std::make_unique<test::SoloReplica>(false);
    leaderless.begin();
    leaderless.client.send(WatchCreateRequest{.key = "a"});
    CHECK(co_await leaderless.client.line() == "0 created @1");
    CallContext requiring;
    requiring.requires_leader = true;
    FakeStream refused(executor);
    const StreamEnd end = co_await leaderless.service.watch(&refused, &requiring);
    REQUIRE_FALSE(end.has_value());
    CHECK(end.error() == api::to_status(api::Error::no_leader));
    co_await leaderless.stop();

    Watching early(executor);
    early.host.solo.reset();
    early.begin();
    CHECK(co_await eventually([&] { return early.has_ended; }));
    REQUIRE_FALSE(early.end.has_value());
    CHECK(early.end.error().code == api::GrpcCode::unavailable);
    CHECK(early.end.error().reason.starts_with("this member is not in a cluster now"));
    co_await early.stop();
  });
}

TEST_CASE("a stream that requires a leader ends when there has been none for a while") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching watching(executor, {.leader_timeout = base::milliseconds(100)});
    watching.requires_leader = true;
    watching.begin();
    co_await net::sleep_for(base::milliseconds(5));
    CHECK_FALSE(watching.has_ended);
    watching.host.solo = std::make_unique<test::SoloReplica>(false);
    CHECK(co_await eventually([&] { return watching.has_ended; }));
    REQUIRE_FALSE(watching.end.has_value());
    CHECK(watching.end.error() == api::to_status(api::Error::no_leader));
    co_await watching.stop();
  });
}

TEST_CASE("what watches take is counted, and where memory is short new ones are refused and the others go on") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching watching(executor);
    watching.begin();
    watching.client.send(WatchCreateRequest{.key = std::string(100'000, 'a')});
    CHECK(co_await watching.client.line() == "0 created @1");
    CHECK(watching.clients.held_bytes() > 300'000);
    watching.client.send(WatchCreateRequest{.key = std::string(300'000, 'b')});
    watching.client.send(WatchCreateRequest{.key = "c"});
    CHECK(co_await watching.client.lines(2) == "-1 created canceled @1 etcdserver: too many requests\n1 created @1");
    co_await watching.put("c", "x");
    CHECK(co_await watching.client.line() == "1 @2: c=x");
    watching.client.send(WatchCancelRequest{0});
    CHECK(co_await watching.client.line() == "0 canceled @2");
    CHECK(watching.clients.held_bytes() < 20'000);
    co_await watching.stop();
    CHECK(watching.clients.held_bytes() == 0);
  });
}

TEST_CASE("S81: a paused watcher is cut off when another needs the memory of its events, and not before") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching watching(executor, {.recent_bytes_max = 1000, .events = {100'000}});
    FakeStream paused(executor);
    watching.begin();
    watching.spawn(watching.call(&paused));
    const std::string large(100'000, 'x');
    for (const char* key : {"a", "b"}) co_await watching.put(key, large);
    paused.send(WatchCreateRequest{.key = "a", .prev_kv = true});
    watching.client.send(WatchCreateRequest{.key = "b", .range_end = "z", .prev_kv = true});
    co_await paused.line();
    co_await watching.client.line();
    paused.set_slow(true);
    co_await watching.erase("a");
    CHECK(co_await eventually([&] { return watching.service.events_bytes() > large.size(); }));
    co_await watching.put("c", "small");
    CHECK(co_await watching.client.line() == "0 @5: c=small");
    CHECK_FALSE(watching.has_ended);
    co_await watching.erase("b");
    CHECK((co_await watching.client.line() == "0 @6: b deleted before b=" + large));
    CHECK(co_await eventually([&] { return watching.has_ended; }));
    CHECK(watching.end.error().code == api::GrpcCode::unavailable);
    CHECK(watching.clients.evictions().count == 1);
    CHECK(watching.service.events_bytes() == 0);
    co_await watching.stop();
  });
}

TEST_CASE("S140: a paused watcher stays while the pool has room for its events, and goes when that room is gone") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    net::MemoryPool pool(2'000'000);
    const WatchOptions options{
        .recent_bytes_max = 1000, .events = {.guaranteed_bytes = 50'000, .pool_eighths = 4}, .pool = &pool};
    Watching watching(executor, options);
    FakeStream paused(executor);
    watching.begin();
    watching.spawn(watching.call(&paused));
    const std::string large(100'000, 'x');
    for (const char* key : {"a", "b"}) co_await watching.put(key, large);
    paused.send(WatchCreateRequest{.key = "a", .prev_kv = true});
    watching.client.send(WatchCreateRequest{.key = "b", .prev_kv = true});
    co_await paused.line();
    co_await watching.client.line();
    paused.set_slow(true);
    co_await watching.erase("a");
    CHECK(co_await eventually([&] { return pool.lent_bytes() > 0; }));
    co_await watching.erase("b");
    CHECK((co_await watching.client.line() == "0 @5: b deleted before b=" + large));
    watching.service.keep_house();
    CHECK(watching.clients.evictions().count == 0);
    pool.set_bytes(0);
    CHECK(co_await eventually([&] {
      watching.service.keep_house();
      return watching.has_ended;
    }));
    co_await watching.stop();
  });
}

TEST_CASE("a slow client holds no other up, and gets everything once it takes it") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching watching(executor, {.recent_bytes_max = 10'000});
    FakeStream slow(executor);
    slow.set_slow(true);
    watching.begin();
    watching.spawn(watching.call(&slow));
    watching.client.send(WatchCreateRequest{.key = "a"});
    slow.send(WatchCreateRequest{.key = "a"});
    CHECK(co_await watching.client.line() == "0 created @1");
    for (int i = 0; i < 1000; ++i) co_await watching.put("a", std::to_string(i));
    for (std::string line; !line.ends_with("a=999");) line = co_await watching.client.line();
    slow.set_slow(false);
    std::string all;
    while (!all.ends_with("a=999")) all += "\n" + co_await slow.line();
    for (int i = 0; i < 1000; ++i) REQUIRE(all.find(" a=" + std::to_string(i)) != std::string::npos);
    co_await watching.stop();
  });
}

TEST_CASE("a watch that meets damage in the history or in a previous value ends alone, and may be repeated") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    for (const bool is_previous : {false, true}) {
      Watching w(executor);
      co_await w.put("a", "1");
      co_await w.put("a", "2");
      w.host.solo->persist_store();
      w.host.solo->damage_revision(2);
      FakeStream other(executor);
      w.spawn(w.call(&other));
      other.send(WatchCreateRequest{.key = "a"});
      CHECK(co_await other.line() == "0 created @3");
      w.begin();
      w.client.send(WatchCreateRequest{.key = "a", .start_revision = is_previous ? 3 : 2, .prev_kv = is_previous});
      CHECK(co_await eventually([&] { return w.has_ended; }));
      CHECK(w.end.error().message == "etcdserver: no leader; try again");
      co_await w.put("a", "3");
      CHECK(co_await other.line() == "0 @4: a=3");
      co_await w.stop();
    }
  });
}

TEST_CASE("damage in a new revision ends the watches, and does not reach the replica that tells of it") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    Watching w(executor);
    w.host.solo->on_revision = nullptr;
    w.begin();
    w.client.send(WatchCreateRequest{.key = "a"});
    CHECK(co_await w.client.line() == "0 created @1");
    co_await w.put("a", "1");
    w.host.solo->persist_store();
    w.host.solo->damage_revision(2);
    CHECK_NOTHROW(w.service.on_revision(2));
    CHECK(co_await eventually([&] { return w.has_ended; }));
    CHECK(w.end.error().code == api::GrpcCode::unavailable);
    co_await w.stop();
  });
}

TEST_CASE("after a repair the watches follow the new store, though it has other changes and a lower revision") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    for (const bool is_noticed : {true, false}) {
      kv::test::StoreHarness repaired;
      repaired.put("a", "right");
      Watching w(executor);
      w.begin();
      w.client.send(WatchCreateRequest{.key = "a"});
      CHECK(co_await w.client.line() == "0 created @1");
      for (const char* value : {"wrong", "2", "3"}) co_await w.put("a", value);
      CHECK_THAT(co_await w.client.line(), contains_text("a=wrong"));
      w.host.solo->is_damaged = is_noticed;
      CHECK(w.service.maybe_give_up_store() == is_noticed);
      w.host.solo->is_damaged = false;
      w.host.solo->installed = &repaired.store();
      // The old call has not let go of its watch yet.
      FakeStream other(executor);
      other.send(WatchCreateRequest{.key = "a", .start_revision = 2});
      w.spawn(w.call(&other));
      CHECK(co_await other.lines(2) == "0 created @2\n0 @2: a=right");
      repaired.put("a", "next");
      w.service.on_revision(3);
      CHECK(co_await other.line() == "0 @3: a=next");
      CHECK((w.has_ended && !w.end));
      co_await w.stop();
    }
  });
}

}  // namespace
}  // namespace whitewater::service
