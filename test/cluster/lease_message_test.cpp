// What members ask each other about leases: their bytes, their bounds, and that no other message is taken for one.
#include "cluster/lease_message.hpp"

#include "catch.hpp"
#include "cluster/removal_message.hpp"
#include "founding/bootstrap_messages.hpp"

using namespace whitewater;
using namespace whitewater::cluster;

TEST_CASE("questions about leases survive their codec, and have the bytes of docs/internals/wire-protocol.md") {
  const LeaseQuestion question{LeaseStep::remaining, 0x0102};
  CHECK(encode(question) == std::string("\x02\x07\x02\x02\x01\0\0\0\0\0\0", 11));
  CHECK(*decode_lease_question(encode(question)) == question);
  const LeaseAnswer answer{.refusal = base::Errc::unsupported_version, .seconds = -1, .missing = "pod-0, pod-1"};
  CHECK(*decode_lease_answer(encode(answer)) == answer);
  CHECK(encode(LeaseAnswer{.seconds = 5}) == std::string("\x02\x44\0\0\x05\0\0\0\0\0\0\0\0\0\0\0", 16));
  const LeaseAnswer of_many{.missing = std::string(100'000, 'x')};
  CHECK(decode_lease_answer(encode(of_many))->missing.size() == missing_bytes_max);
}

TEST_CASE("other messages are malformed as questions about leases, and these to members that do not know them") {
  const std::string bytes = encode(LeaseQuestion{LeaseStep::enable, 0});
  CHECK(founding::decode_bootstrap_request(bytes).has_error());
  CHECK(decode_removal(bytes).has_error());
  CHECK(decode_lease_question(encode(Removal{RemovalStep::check, base::NodeId(7), {}})).has_error());
  CHECK(decode_lease_answer(encode(RemovalReply{})).has_error());
  for (std::size_t size = 0; size < bytes.size(); ++size)
    CHECK(decode_lease_question(bytes.substr(0, size)).has_error());
  CHECK(decode_lease_question(bytes + "x").has_error());
  for (const char step : {'\0', '\3', '\xff'}) {
    std::string wrong = bytes;
    wrong[2] = step;
    CHECK(decode_lease_question(wrong).has_error());
  }
  CHECK(decode_lease_answer(encode(LeaseAnswer{.refusal = static_cast<base::Errc>(1024)})).has_error());
}

TEST_CASE("a renewal survives its codec, is bounded, and is no question about leases") {
  const Renewal renewal{{0x0102, -1}};
  const std::string bytes = encode(renewal);
  CHECK(bytes == std::string("\x02\x10\x02\0\x02\x01\0\0\0\0\0\0\xff\xff\xff\xff\xff\xff\xff\xff", 20));
  CHECK(*decode_renewal(bytes) == renewal);
  CHECK(decode_lease_question(bytes).has_error());
  for (std::size_t size = 0; size < bytes.size(); ++size) CHECK(decode_renewal(bytes.substr(0, size)).has_error());
  CHECK(decode_renewal(bytes + "x").has_error());
  CHECK(decode_renewal(encode(Renewal{std::vector<std::int64_t>(renewal_leases_max)})).has_value());
  CHECK(decode_renewal(encode(Renewal{std::vector<std::int64_t>(renewal_leases_max + 1)})).has_error());

  const RenewalAnswer answer{.ttl_seconds = {5, 0}};
  CHECK(*decode_renewal_answer(encode(answer)) == answer);
  CHECK(decode_renewal_answer(encode(RenewalAnswer{.refusal = static_cast<base::Errc>(1024)})).has_error());
}
