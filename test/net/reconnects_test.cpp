#include "net/http2/reconnects.hpp"

#include "catch.hpp"

namespace whitewater::net {
namespace {

base::Instant at_ms(int ms) { return {base::seconds(100) + base::milliseconds(ms)}; }

TEST_CASE("the next connection of a dismissed client waits, for 15 s at most and only while the member is sick") {
  Reconnects reconnects;
  reconnects.expect("10.0.0.1", at_ms(0));
  CHECK_FALSE(reconnects.on_connection("10.0.0.2", at_ms(1)));
  const auto wait = reconnects.on_connection("10.0.0.1", at_ms(2));
  REQUIRE(wait);
  CHECK_FALSE(reconnects.on_connection("10.0.0.1", at_ms(1000)));
  CHECK(reconnects.lasts(*wait, at_ms(2), at_ms(14'000)));
  CHECK_FALSE(reconnects.lasts(*wait, at_ms(2), at_ms(15'002)));
  reconnects.end_all(at_ms(2000));
  CHECK_FALSE(reconnects.lasts(*wait, at_ms(2), at_ms(2001)));
}

TEST_CASE("S135: if another client of the same address connects meanwhile, nobody waits") {
  Reconnects reconnects;
  reconnects.expect("10.0.0.1", at_ms(0));
  const auto of_the_other = reconnects.on_connection("10.0.0.1", at_ms(1));
  REQUIRE(of_the_other);
  CHECK_FALSE(reconnects.on_connection("10.0.0.1", at_ms(2)));
  CHECK_FALSE(reconnects.lasts(*of_the_other, at_ms(1), at_ms(3)));
}

}  // namespace
}  // namespace whitewater::net
