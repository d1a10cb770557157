#include "api/grpc_timeout.hpp"

#include "catch.hpp"

using namespace whitewater;
using api::parse_grpc_timeout;

TEST_CASE("a caller's time-out is read in gRPC's form, and any other text means none") {
  CHECK(parse_grpc_timeout("10S") == base::seconds(10));
  CHECK(parse_grpc_timeout("9500m") == base::milliseconds(9500));
  CHECK(parse_grpc_timeout("2M") == base::seconds(120));
  CHECK(parse_grpc_timeout("1H") == base::seconds(3600));
  CHECK(parse_grpc_timeout("7u") == base::microseconds(7));
  CHECK(parse_grpc_timeout("7n") == base::Duration(7));
  CHECK(parse_grpc_timeout("99999999H") == api::grpc_timeout_max);
  for (const char* text : {"", "S", "10", "10s", "-1S", "1.5S", " 1S", "1 S", "123456789S", "S10", "0x1S"}) {
    CHECK(parse_grpc_timeout(text) == base::Duration{0});
  }
}
