// The load against a server that misbehaves: what it measures, what it counts, and that nothing but time ends it.
#include "load/load.hpp"

#include <algorithm>
#include <set>
#include <thread>

#include "catch.hpp"
#include "load/fake_server.hpp"

using namespace whitewater;
using namespace whitewater::bench;
using std::chrono::milliseconds;

namespace {

constexpr double stall_us = 500e3;
// A busy machine pauses a process for more than 100 ms. A load that has to get something done lasts longer.
constexpr double short_load_seconds = 0.5;

LoadOptions options_for(std::vector<std::string> endpoints, double seconds) {
  LoadOptions options;
  options.endpoints = std::move(endpoints);
  options.connections = 4;
  options.seconds = seconds;
  options.warmup_seconds = 0;
  return options;
}

// A port on which nobody listens.
std::string dead_endpoint() { return FakeServer().endpoint(); }

LoadResult run_through_a_stall(double rate) {
  FakeServer server;
  server.stall(milliseconds(100), milliseconds(500));
  server.start();
  LoadOptions options = options_for({server.endpoint()}, 0.8);
  options.rate = rate;
  if (rate == 0) options.connections = 1;
  return run_load(options);
}

}  // namespace

TEST_CASE("a stall of the server shows in the latency of an open loop, for every put that it delayed") {
  const LoadResult result = run_through_a_stall(500);
  CHECK(result.completed + result.dropped == 400);
  CHECK(result.completed > 200);
  CHECK(result.failed + result.unknown == 0);
  // 250 of 400 puts were meant for the time of the stall; half of these waited for more than half of it.
  CHECK(result.quantile_us(0.99) > 0.9 * stall_us);
  CHECK(result.quantile_us(0.80) > 0.5 * stall_us);
  CHECK(result.gaps.at(0).length > milliseconds(450));
}

TEST_CASE("a stall of the server hides in the latency of a closed loop") {
  const LoadResult result = run_through_a_stall(0);
  CHECK(result.quantile_us(0.99) < 0.5 * stall_us);
  CHECK(micros_of(result.latency.max()) > 0.9 * stall_us);
  CHECK(result.gaps.at(0).length > milliseconds(450));
}

TEST_CASE("a put is failed only when it certainly did not happen, else unknown, and the load goes on") {
  const Protocol protocol = GENERATE(Protocol::json, Protocol::grpc);
  const std::map<std::uint64_t, Deed> deeds{{5, Deed::no_leader},  {10, Deed::hang_up},  {15, Deed::no_answer},
                                            {20, Deed::timed_out}, {25, Deed::too_many}, {26, Deed::hang_up}};
  // A count ends the load, and only the silent put comes near the time-out, so that a pause changes no outcome.
  std::atomic<bool> has_enough = false;
  FakeServer server;
  server.on_put = [&](std::uint64_t number) {
    has_enough = number >= 50;
    return deeds.contains(number) ? deeds.at(number) : Deed::write;
  };
  server.start();
  LoadOptions options = options_for({server.endpoint()}, 30);
  options.protocol = protocol;
  options.connections = 1;
  options.timeout = milliseconds(1500);
  options.is_stopped = &has_enough;
  const LoadResult result = run_load(options);
  CHECK(result.failed == 2);
  CHECK(result.unknown == 4);
  CHECK(result.completed == server.puts() - deeds.size());
  CHECK(result.completed > 20);
  CHECK(result.connect_failures == 0);
  CHECK(server.connections() == 1 + deeds.size());
  CHECK_THAT(result.first_error, contains_text("no leader"));
}

TEST_CASE("a server that says good-bye with its last answer loses no put") {
  FakeServer server;
  server.on_put = [](std::uint64_t number) { return number % 10 == 9 ? Deed::good_bye : Deed::write; };
  server.start();
  LoadOptions options = options_for({server.endpoint()}, short_load_seconds);
  options.protocol = GENERATE(Protocol::json, Protocol::grpc);
  const LoadResult result = run_load(options);
  CHECK(result.failed + result.unknown == 0);
  CHECK(result.completed > 50);
  CHECK(server.connections() > 5);
}

TEST_CASE("connections of a server that ends go to the next one, from a name as from an address") {
  const auto store = std::make_shared<FakeStore>();
  auto first = std::make_unique<FakeServer>(store);
  FakeServer second(store);
  first->start();
  second.start();
  const LoadOptions options = options_for({first->endpoint(), "localhost:" + std::to_string(second.port())}, 1);
  std::thread ender([&] {
    std::this_thread::sleep_for(milliseconds(200));
    first.reset();
  });
  const LoadResult result = run_load(options);
  ender.join();
  CHECK(result.failed == 0);
  CHECK(result.unknown <= 2);  // those under way on the two connections of the first
  CHECK(second.connections() >= 4);
  CHECK(result.gaps.at(0).length < milliseconds(600));
  REQUIRE(result.series.size() >= 6);
  CHECK(
      std::any_of(result.series.begin() + 5, result.series.end(), [](const auto& part) { return part.completed > 0; }));
}

TEST_CASE("a load without a server lasts as long as it was told, and counts every put") {
  const auto begin = std::chrono::steady_clock::now();
  LoadOptions options = options_for({dead_endpoint()}, short_load_seconds);
  const LoadResult closed = run_load(options);
  CHECK(closed.completed == 0);
  CHECK(closed.failed >= 8);  // four connections, each again after at most 100 ms
  CHECK(closed.failed == closed.connect_failures);
  CHECK_THAT(closed.first_error, contains_text("refused"));
  options.rate = 100;
  const LoadResult open = run_load(options);
  CHECK(open.completed + open.failed + open.unknown == 0);
  CHECK(open.dropped == 50);
  CHECK(std::chrono::steady_clock::now() - begin >= milliseconds(1000));
  CHECK(std::chrono::steady_clock::now() - begin < milliseconds(4000));
}

TEST_CASE("puts of an open loop wait for a server that comes back") {
  std::unique_ptr<FakeServer> server = std::make_unique<FakeServer>();
  const std::uint16_t port = server->port();
  const std::string endpoint = server->endpoint();
  server.reset();
  std::thread starter([&] {
    std::this_thread::sleep_for(milliseconds(200));
    server = std::make_unique<FakeServer>(std::make_shared<FakeStore>(), port);
    server->start();
  });
  LoadOptions options = options_for({endpoint}, 0.5);
  options.rate = 200;
  const LoadResult result = run_load(options);
  starter.join();
  CHECK(result.completed + result.dropped == 100);
  CHECK(result.completed > 40);
  CHECK(result.connect_failures > 0);
  CHECK(result.quantile_us(0.99) > 150e3);
}

TEST_CASE("what is still under way at the end is waited for, as long as its time-out") {
  FakeServer server;
  server.stall(milliseconds(100), milliseconds(800));
  server.start();
  LoadOptions options = options_for({server.endpoint()}, short_load_seconds);
  const LoadResult answered = run_load(options);
  CHECK(answered.unknown == 0);
  CHECK(answered.latency.max() > milliseconds(700));
  FakeServer silent;
  silent.on_put = [](std::uint64_t) { return Deed::no_answer; };
  silent.start();
  options.endpoints = {silent.endpoint()};
  options.timeout = milliseconds(1000);
  CHECK(run_load(options).unknown == 4);
}

TEST_CASE("a value of a megabyte and one of no bytes arrive whole") {
  const Protocol protocol = GENERATE(Protocol::json, Protocol::grpc);
  for (const std::size_t size : {0UL, 5UL, 1'000'000UL}) {
    FakeServer server;
    server.start();
    LoadOptions options = options_for({server.endpoint()}, short_load_seconds);
    options.protocol = protocol;
    options.value_bytes = size;
    options.keys = 3;
    CHECK(run_load(options).completed > 0);
    std::set<std::string> keys;
    for (const auto& [key, entry] : server.store().entries) {
      keys.insert(key);
      CHECK(entry.value.size() == size);
    }
    for (const auto& key : keys) CHECK((key == "load/1" || key == "load/2" || key == "load/3"));
  }
}

TEST_CASE("the streams of a connection are sent together, and an error ends only its own put") {
  FakeServer server;
  server.on_put = [](std::uint64_t number) { return number == 3 ? Deed::no_leader : Deed::write; };
  server.start();
  LoadOptions options = options_for({server.endpoint()}, short_load_seconds);
  options.protocol = Protocol::grpc;
  options.connections = 1;
  options.streams = 8;
  const LoadResult result = run_load(options);
  CHECK(server.batch_max() == 8);
  CHECK(result.failed == 1);
  CHECK(result.unknown == 0);
  CHECK(result.completed == server.puts() - 1);
}

TEST_CASE("a silent stream times out although the others of its connection are answered") {
  FakeServer server;
  server.on_put = [](std::uint64_t number) { return number == 0 ? Deed::no_answer : Deed::write; };
  server.start();
  LoadOptions options = options_for({server.endpoint()}, short_load_seconds);
  options.protocol = Protocol::grpc;
  options.connections = 1;
  options.streams = 2;
  options.rate = 100;
  options.timeout = milliseconds(50);
  const LoadResult result = run_load(options);
  CHECK(result.unknown >= 1);
  CHECK_THAT(result.first_error, contains_text("no answer in time"));
}

TEST_CASE("a closed loop pauses while its watchers are behind") {
  FakeServer server;
  server.on_put = [](std::uint64_t) { return Deed::forget; };
  server.start();
  LoadOptions options = options_for({server.endpoint()}, short_load_seconds);
  options.protocol = Protocol::grpc;
  options.watch = {.watchers = 2, .lag_max = 7};
  options.timeout = milliseconds(300);
  const LoadResult result = run_load(options);
  CHECK(result.completed > 0);
  CHECK(result.completed <= 7);
  CHECK(result.watch.value().missing == 2 * result.completed);
}

TEST_CASE("reads are linearizable or serializable, as they are asked for") {
  const Protocol protocol = GENERATE(Protocol::json, Protocol::grpc);
  for (const Operation operation : {Operation::range, Operation::serializable_range}) {
    FakeServer server;
    server.start();
    LoadOptions options = options_for({server.endpoint()}, short_load_seconds);
    options.protocol = protocol;
    options.operation = operation;
    const LoadResult result = run_load(options);
    CHECK(result.completed > 10);
    CHECK(result.failed + result.unknown == 0);
    const bool is_linearizable = operation == Operation::range;
    CHECK((is_linearizable ? server.reads() : server.serializable_reads()) == result.completed);
    CHECK((is_linearizable ? server.serializable_reads() : server.reads()) == 0);
    CHECK(result.missed == result.completed);  // the store is empty
    CHECK(server.puts() == 0);
  }
}
