// What members tell each other for `whitewater top`.
#include "cluster/usage_message.hpp"

#include "catch.hpp"
#include "rpc/kinds.hpp"
#include "status/call_samples.hpp"

namespace whitewater::cluster {
namespace {

TEST_CASE("a member's usage survives the wire, and nothing that is cut or too long is taken for one") {
  status::MemberUsage usage{{{{"app", "10.0.0.1", 4711}, {{1, 2, 3}, 4, 5, 6, 7, 8}}},
                            {{std::string("a\0b", 3), {9, 10, 11}}}};
  const std::string bytes = encode(rpc::load, usage);
  const auto decoded = decode_usage(bytes);
  REQUIRE(decoded.has_value());
  CHECK(decoded->loads == usage.loads);
  CHECK(decoded->clients.at(0).who == usage.clients[0].who);
  CHECK(encode(rpc::load, *decoded) == bytes);
  for (std::size_t size = 0; size < bytes.size(); ++size) CHECK(!decode_usage(bytes.substr(0, size)));
  CHECK(!decode_usage(bytes + 'x'));
  CHECK(!decode_usage(rpc::usage.head()));
  usage.clients[0].who.name.resize(status::ClientName::text_bytes_max + 1);
  CHECK(!decode_usage(encode(rpc::load, usage)));
}

TEST_CASE("the largest usage fits into a frame") {
  using status::CallSamples;
  const status::ClientLoad client{{std::string(status::ClientName::text_bytes_max, 'n'), std::string(64, 'a')}, {}};
  const kv::KeyLoad load{std::string(CallSamples::key_bytes_max, 'k'), {}};
  const status::MemberUsage usage{std::vector(3 * told_clients_max, client),
                                  std::vector(CallSamples::keys_per_sample * status::recent_samples, load)};
  CHECK(encode(rpc::load, usage).size() < 256UL << 10);
}

TEST_CASE("a member of peer protocol 7 to 12 is told the reads alone, in the bytes that it knows") {
  const std::string earlier("\x02\x46\0\0\x01\0\x01\0\0\0k\x09\0\0\0\0\0\0\0", 19);
  CHECK(encode(rpc::usage, {{}, {{"k", {9, 10, 11}}}}) == earlier);
  CHECK(decode_usage(earlier).value().loads == std::vector<kv::KeyLoad>{{"k", {.reads = 9}}});
}

}  // namespace
}  // namespace whitewater::cluster
