// The messages of a removal by command: their bytes, their bounds, and that no other message is taken for one.
#include "cluster/removal_message.hpp"

#include "catch.hpp"
#include "founding/bootstrap_messages.hpp"

using namespace whitewater;
using namespace whitewater::cluster;

TEST_CASE("the messages of a removal survive their codec, and have the bytes of docs/internals/wire-protocol.md") {
  const Removal removal{RemovalStep::leave, base::NodeId(0x0102), base::milliseconds(8000)};
  CHECK(encode(removal) == std::string("\x02\x06\x02\x02\x01\0\0\0\0\0\0\x40\x1f\0\0", 15));
  CHECK(*decode_removal(encode(removal)) == removal);
  for (const base::Errc refusal : {base::Errc{}, base::Errc::quorum_at_risk, static_cast<base::Errc>(1000)}) {
    CHECK(decode_removal_reply(encode(RemovalReply{refusal}))->refusal == refusal);
  }
  CHECK(encode(RemovalReply{base::Errc::not_leader}) == std::string("\x02\x43\x02\0", 4));
}

TEST_CASE("other messages are malformed as removals, and removals to members that do not know them") {
  const std::string bytes = encode(Removal{RemovalStep::check, base::NodeId(7), {}});
  CHECK(whitewater::founding::decode_bootstrap_request(bytes).has_error());
  CHECK(decode_removal(encode(founding::BootstrapRequest(
                           founding::Commit{base::NodeId(1), base::NodeId(2), 3, base::ClusterId(4)})))
            .has_error());
  CHECK(decode_removal_reply(encode(founding::BootstrapReply(founding::Ack{}))).has_error());
  for (std::size_t size = 0; size < bytes.size(); ++size) CHECK(decode_removal(bytes.substr(0, size)).has_error());
  CHECK(decode_removal(bytes + "x").has_error());
  for (const char step : {'\0', '\4', '\xff'}) {
    std::string wrong = bytes;
    wrong[2] = step;
    CHECK(decode_removal(wrong).has_error());
  }
  std::string too_long = bytes;
  too_long.back() = '\x7f';
  CHECK(decode_removal(too_long).error() == base::Errc::limit_exceeded);
  CHECK(decode_removal(encode(Removal{RemovalStep::check, base::NodeId(0), {}})).has_error());
  CHECK(decode_removal_reply(std::string("\x02\x43\xff\xff", 4)).has_error());
}
