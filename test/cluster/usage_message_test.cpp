// What members tell each other for `whitewater top`.
#include "cluster/usage_message.hpp"

#include "catch.hpp"
#include "rpc/kinds.hpp"

namespace whitewater::cluster {
namespace {

TEST_CASE("a member's usage survives the wire, and nothing that is cut or too long is taken for one") {
  status::MemberUsage usage{{{{"app", "10.0.0.1", 4711}, {{1, 2, 3}, 4, 5, 6, 7, 8}}}, {{std::string("a\0b", 3), 9}}};
  const std::string bytes = encode(usage);
  const auto decoded = decode_usage(bytes);
  REQUIRE(decoded.has_value());
  CHECK(decoded->reads == usage.reads);
  CHECK(decoded->clients.at(0).who == usage.clients[0].who);
  CHECK(encode(*decoded) == bytes);
  for (std::size_t size = 0; size < bytes.size(); ++size) CHECK(!decode_usage(bytes.substr(0, size)));
  CHECK(!decode_usage(bytes + 'x'));
  CHECK(!decode_usage(rpc::usage.head()));
  usage.clients[0].who.name.resize(status::ClientName::text_bytes_max + 1);
  CHECK(!decode_usage(encode(usage)));
}

}  // namespace
}  // namespace whitewater::cluster
