// Who calls most often.
#include "status/busy_clients.hpp"

#include "catch.hpp"

using namespace whitewater;
using status::BusyClients;

namespace {

void call(BusyClients& clients, const std::string& address, int times) {
  for (int i = 0; i < times; ++i) clients.on_call(address, &status::CallCounts::writes);
}

}  // namespace

TEST_CASE("a client's rate follows its calls, and a silent client is forgotten") {
  BusyClients clients;
  for (int sample = 0; sample < 30; ++sample) {
    call(clients, "slow", 3);
    call(clients, "fast", 300);
    clients.take_sample();
  }
  const auto busiest = clients.busiest(5);
  REQUIRE(busiest.size() == 2);
  CHECK(busiest[0].address == "fast");
  CHECK(busiest[0].per_minute.writes >= 5990);
  CHECK(busiest[0].per_minute.writes <= 6000);
  CHECK(clients.busiest(1).size() == 1);
  for (int sample = 0; sample < 30; ++sample) clients.take_sample();
  CHECK(clients.busiest(5).empty());
}

TEST_CASE("a new client is found in a crowd that is larger than the table") {
  BusyClients clients;
  const auto crowd_calls = [&] {
    for (std::size_t i = 0; i < 3 * BusyClients::counted_max; ++i) call(clients, std::to_string(i), 1);
  };
  crowd_calls();
  call(clients, "late", 100);
  clients.take_sample();
  CHECK(clients.busiest(1).at(0).address != "late");  // the table was full
  call(clients, "late", 100);
  crowd_calls();
  clients.take_sample();
  CHECK(clients.busiest(1).at(0).address == "late");
  CHECK(clients.busiest(SIZE_MAX).size() == BusyClients::kept_max);
}
