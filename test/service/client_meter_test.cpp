// Who counts as one client.
#include "service/call/client_meter.hpp"

#include <list>

#include "catch.hpp"
#include "net/reactor_fixture.hpp"
#include "service/solo_host.hpp"

namespace whitewater::service {
namespace {

Caller called(ClientMeter& meter, std::uint16_t port, const std::string& certificate = "") {
  Caller caller;
  caller.origin = std::make_shared<const net::Origin>(
      net::Origin{.address = "127.0.0.6", .common_name = certificate, .port = port});
  meter.on_call(caller, &status::CallCounts::writes);
  return caller;
}

TEST_CASE("S105: behind one address a client is its certificate, else its connection") {
  net::fixture::run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    test::SoloHost host;
    ClientMeter meter(host, nullptr);
    std::vector<Caller> callers{called(meter, 1), called(meter, 2), called(meter, 3, "a"), called(meter, 4, "a")};
    CHECK(callers[0].flow.client == 0);
    CHECK(callers[0].flow != callers[1].flow);
    CHECK(callers[2].flow.client != 0);
    CHECK(callers[2].flow.client == callers[3].flow.client);
    for (int i = 0; i < 99; ++i) meter.on_call(callers[1], &status::CallCounts::reads);
    meter.end_sample(base::seconds(60));
    const auto busiest = meter.busy().busiest(2);
    CHECK(busiest.at(0).who == status::ClientName{"", "127.0.0.6", 2});
    CHECK(busiest.at(1).who == status::ClientName{"a", "127.0.0.6", 0});
    CHECK(busiest.at(1).counts.connections == 2);
    co_return;
  });
}

TEST_CASE("S81: when memory is short, a client with many streams gets no more, and the others do") {
  net::fixture::run_on_reactor([](net::Executor) -> net::Awaitable<void> {
    test::SoloHost host;
    net::ClientShare share(1000);
    ClientMeter meter(host, &share);
    std::list<ClientMeter::OpenStream> streams;
    const Caller leaker = called(meter, 1, "leaker");
    for (std::size_t i = 0; i < 2 * ClientMeter::modest_streams_max; ++i) {
      REQUIRE(streams.emplace_back(meter, leaker).is_admitted());
    }
    net::ClientShare::Part held(&share, leaker.origin, net::ClientShare::Use::stream);
    held.hold(900);
    CHECK_FALSE(streams.emplace_back(meter, called(meter, 2, "leaker")).is_admitted());
    CHECK(streams.emplace_back(meter, called(meter, 3, "other")).is_admitted());
    co_return;
  });
}

}  // namespace
}  // namespace whitewater::service
