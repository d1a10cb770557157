// Who calls most often, and which keys are read.
#include "status/busy_clients.hpp"

#include "catch.hpp"
#include "status/call_samples.hpp"
#include "status/top.hpp"

using namespace whitewater;
using status::BusyClients;

namespace {

const base::Duration sample = base::seconds(3);

void call(BusyClients& clients, const std::string& address, std::uint64_t times) {
  clients.add({"", address}, {.calls = {.writes = times}, .connections = 1});
}

}  // namespace

TEST_CASE("a client's rate follows its calls, and a silent client is forgotten") {
  BusyClients clients;
  for (int i = 0; i < 30; ++i) {
    call(clients, "slow", 3);
    call(clients, "fast", 300);
    clients.end_sample(sample);
  }
  const auto busiest = clients.busiest(5);
  REQUIRE(busiest.size() == 2);
  CHECK(busiest[0].who.address == "fast");
  CHECK(busiest[0].counts.calls.writes == 6000);
  CHECK(busiest[0].counts.connections == 1);
  CHECK(clients.busiest(1).size() == 1);
  for (std::size_t i = 0; i < status::recent_samples; ++i) clients.end_sample(sample);
  CHECK(clients.busiest(5).empty());
}

TEST_CASE("those with most calls, bytes and watches are found in a crowd that is larger than the table") {
  BusyClients clients;
  clients.add({"", "lister"}, {.sent_bytes = 1000});
  clients.add({"", "watcher"}, {.watches = 1000});
  for (std::size_t i = 0; i < 3 * BusyClients::counted_max; ++i) call(clients, std::to_string(i), 1);
  call(clients, "late", 100);
  clients.end_sample(sample);
  const auto busiest = clients.busiest(1);
  REQUIRE(busiest.size() == 3);
  CHECK(busiest[0].who.address + busiest[1].who.address + busiest[2].who.address == "latelisterwatcher");
  CHECK(clients.busiest(SIZE_MAX).size() == BusyClients::kept_max + 2);
}

TEST_CASE("a client of several members is one row") {
  const status::ClientLoad spread{{"app", "10.0.0.1"}, {.calls = {.reads = 60}}};
  const status::ClientLoad single{{"", "10.0.0.2"}, {.calls = {.reads = 100}}};
  const auto rows = status::merge_clients({{"m1", {{single, spread}, {}}}, {"m2", {{spread}, {}}}}, 1);
  REQUIRE(rows.size() == 1);
  CHECK(rows[0].counts.calls.reads == 120);
  CHECK(rows[0].members == std::vector<std::string>{"m1", "m2"});
}

TEST_CASE("a bounded sample of the reads tells the rate of each key") {
  status::CallSamples reads;
  for (std::size_t i = 0; i < 2 * status::recent_samples; ++i) {
    for (int k = 0; k < 30'000; ++k) reads.on_read(k < 10'000 ? "hot" : std::string(1000, 'c') + std::to_string(k));
    reads.end_sample(sample);
  }
  std::uint64_t hot = 0;
  for (const kv::KeyLoad& one : reads.recent()) {
    hot += one.key == "hot" ? one.per_minute.reads : 0;
    CHECK(one.key.size() <= status::CallSamples::key_bytes_max);
  }
  CHECK(hot > 160'000);
  CHECK(hot < 240'000);
  CHECK(reads.recent().size() <= status::CallSamples::keys_per_sample * status::recent_samples);
}

TEST_CASE("a few large lists are not lost among many small calls") {
  status::CallSamples calls;
  for (int k = 0; k < 300'000; ++k) {
    k % 2 == 0 ? calls.on_read("small") : calls.on_write("small", 10);
    if (k % 100'000 == 0) calls.on_answer("list", 20'000'000);
  }
  calls.end_sample(base::seconds(60));
  const std::vector<kv::KeyLoad> loads = calls.recent();
  REQUIRE(loads.size() == 2);
  CHECK(loads[0] == kv::KeyLoad{"list", {.bytes = 60'000'000}});
  CHECK(loads[1].per_minute.tried_writes > 120'000);
  CHECK(loads[1].per_minute.tried_writes < 180'000);
}
