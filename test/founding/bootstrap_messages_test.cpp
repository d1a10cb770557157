#include "founding/bootstrap_messages.hpp"
#include "base/rng.hpp"
#include "catch.hpp"
#include "founding/describe.hpp"

using namespace whitewater;
using namespace whitewater::founding;
using base::Errc;

namespace {

PeerInfo info() {
  PeerInfo out;
  out.name = "whitewater-2";
  out.node_id = base::NodeId(0xfedcba9876543210ULL);
  out.incarnation = base::Incarnation(7);
  out.cluster_id = base::ClusterId(11);
  out.state = MemberState::removed;
  out.expect = 5;
  out.token = "token";
  out.set_hash = 99;
  out.observed_hash = 98;
  out.term = base::Term(3);
  out.commit = base::Index(4);
  out.advertise = "whitewater-2.ww:8090";
  out.members = {{base::NodeId(1), "a:1"}, {base::NodeId(2), "b:2"}};
  return out;
}

FounderSet set(std::size_t n = 3) {
  FounderSet out{"token", 42, {}};
  for (std::size_t i = 0; i < n; ++i) {
    const auto name = "whitewater-" + std::to_string(i);
    out.founders.push_back({name, base::NodeId(i + 1), name + ".ww:8090"});
  }
  return out;
}

std::vector<BootstrapRequest> requests() {
  return {Hello{info()}, Prepare{base::NodeId(1), base::NodeId(2), set()},
          Commit{base::NodeId(1), base::NodeId(2), 3, base::ClusterId(4)},
          Abort{base::NodeId(1), base::NodeId(2), 3, 4},
          Goodbye{base::NodeId(1),
                  {{base::NodeId(1), base::Incarnation(2), true}, {base::NodeId(3), base::Incarnation(4), false}}}};
}
std::vector<BootstrapReply> replies() {
  return {HelloReply{info()}, Ack{base::NodeId(1), true, MemberState::prepared, 2, base::ClusterId(3), ""},
          Ack{base::NodeId(1), false, MemberState::fresh, 0, {}, "a reason"}};
}

std::string from_hex(std::string_view hex) {
  std::string out;
  for (std::size_t i = 0; i < hex.size(); i += 2) {
    out.push_back(static_cast<char>(std::stoi(std::string(hex.substr(i, 2)), nullptr, 16)));
  }
  return out;
}

// Messages of versions that did not know ClusterFacts: HELLO of a member, the answer of one, HELLO of a fresh one.
const std::string old_hello = from_hex(
    "02010c000000776869746577617465722d321032547698badcfe07000000000000000b000000000000000203000000050000"
    "00746f6b656e6300000000000000000000000000000003000000000000000400000000000000140000007768697465776174"
    "65722d322e77773a383039300200010000000000000003000000613a31020000000000000003000000623a32");
const std::string old_reply = from_hex(
    "02410c000000776869746577617465722d321032547698badcfe07000000000000000b000000000000000203000000050000"
    "00746f6b656e6300000000000000000000000000000003000000000000000400000000000000140000007768697465776174"
    "65722d322e77773a383039300200010000000000000003000000613a31020000000000000003000000623a32");
const std::string old_fresh_hello = from_hex(
    "02010c000000776869746577617465722d321032547698badcfe070000000000000000000000000000000000000000050000"
    "00746f6b656e0000000000000000620000000000000000000000000000000000000000000000140000007768697465776174"
    "65722d322e77773a383039300000");
// The place of PeerInfo::observed_hash in the first two.
constexpr std::size_t observed_hash_offset = 2 + 4 + 12 + 8 + 8 + 8 + 1 + 4 + 4 + 5 + 8;

PeerInfo old_member() {
  PeerInfo out = info();
  out.state = MemberState::member;
  out.expect = 3;
  out.observed_hash = 0;
  return out;
}

}  // namespace

TEST_CASE("every bootstrap message survives its codec", "[bootstrap]") {
  for (const auto& request : requests()) {
    const auto back = decode_bootstrap_request(encode(request));
    REQUIRE(back.has_value());
    REQUIRE(*back == request);
    REQUIRE_FALSE(describe(request).empty());
  }
  for (const auto& reply : replies()) {
    const auto back = decode_bootstrap_reply(encode(reply));
    REQUIRE(back.has_value());
    REQUIRE(*back == reply);
    REQUIRE_FALSE(describe(reply).empty());
  }
}

TEST_CASE("messages of earlier versions are understood, and what they cannot say is not known", "[bootstrap]") {
  REQUIRE(std::get<Hello>(*decode_bootstrap_request(old_hello)).sender == old_member());
  REQUIRE(std::get<HelloReply>(*decode_bootstrap_reply(old_reply)).info == old_member());
  PeerInfo fresh = old_member();
  fresh.state = MemberState::fresh;
  fresh.cluster_id = {};
  fresh.expect = 0;
  fresh.set_hash = 0;
  fresh.observed_hash = 98;
  fresh.term = {};
  fresh.commit = {};
  fresh.members.clear();
  REQUIRE(std::get<Hello>(*decode_bootstrap_request(old_fresh_hello)).sender == fresh);
  REQUIRE(encode(BootstrapRequest(Hello{fresh})) == old_fresh_hello);
}

// Earlier versions accept any number in the place of that hash, and do not read it in a member's message.
TEST_CASE("earlier versions understand what a member says of its cluster", "[bootstrap]") {
  PeerInfo member = old_member();
  REQUIRE(encode(BootstrapRequest(Hello{member})) == old_hello);
  member.cluster = {true, true, 1'800'000'000, GENERATE(false, true), GENERATE(false, true)};
  auto hello = encode(BootstrapRequest(Hello{member}));
  REQUIRE(std::get<Hello>(*decode_bootstrap_request(hello)).sender == member);
  REQUIRE(hello != old_hello);
  hello.replace(observed_hash_offset, 8, old_hello, observed_hash_offset, 8);
  REQUIRE(hello == old_hello);
  auto reply = encode(BootstrapReply(HelloReply{member}));
  REQUIRE(std::get<HelloReply>(*decode_bootstrap_reply(reply)).info == member);
  reply.replace(observed_hash_offset, 8, old_reply, observed_hash_offset, 8);
  REQUIRE(reply == old_reply);
}

TEST_CASE("the largest messages fit their bound", "[bootstrap]") {
  auto large = set(0);
  large.token = std::string(token_bytes_max, 't');
  for (std::size_t i = 0; i < founders_max; ++i) {
    large.founders.push_back({std::string(253, 'n'), base::NodeId(i + 1), std::string(advertise_bytes_max, 'a')});
  }
  const auto bytes = encode(BootstrapRequest(Prepare{base::NodeId(1), base::NodeId(2), large}));
  REQUIRE(bytes.size() <= bootstrap_message_bytes_max);
  REQUIRE(std::get<Prepare>(*decode_bootstrap_request(bytes)).set == large);
  auto full = info();
  full.members.assign(core::configuration_members_max, {base::NodeId(1), std::string(advertise_bytes_max, 'a')});
  REQUIRE(decode_bootstrap_reply(encode(BootstrapReply(HelloReply{full}))).has_value());
}

TEST_CASE("an address is advertised only if a configuration can hold it", "[bootstrap]") {
  const auto address_of = [](std::size_t size) {
    std::string address;
    while (address.size() < size - 5) address += address.size() % 50 == 49 ? '.' : 'a';
    return address + ":8090";
  };
  FounderSet one{"t", 1, {{"whitewater-0", base::NodeId(1), address_of(core::member_name_bytes_max)}}};
  REQUIRE(refusal_of(one).empty());
  REQUIRE(core::decode_configuration(core::encode(configuration_of(one))).has_value());
  one.founders[0].advertise = address_of(core::member_name_bytes_max + 1);
  REQUIRE_FALSE(refusal_of(one).empty());
}

TEST_CASE("each way of being undecodable has its error", "[bootstrap]") {
  const auto hello = encode(BootstrapRequest(Hello{info()}));
  REQUIRE(decode_bootstrap_request("").error() == Errc::malformed);
  REQUIRE(decode_bootstrap_request(hello + "x").error() == Errc::malformed);
  REQUIRE(decode_bootstrap_reply(hello).error() == Errc::malformed);  // a request is no reply
  REQUIRE(decode_bootstrap_request(encode(replies().front())).error() == Errc::malformed);
  auto newer = hello;
  newer[0] = 3;
  REQUIRE(decode_bootstrap_request(newer).error() == Errc::unsupported_version);
  REQUIRE(decode_bootstrap_request(std::string(bootstrap_message_bytes_max + 1, '\1')).error() == Errc::limit_exceeded);
  auto many = info();
  many.members.clear();
  auto bytes = encode(BootstrapRequest(Hello{many}));
  bytes[bytes.size() - 2] = 65;  // the count of members
  REQUIRE(decode_bootstrap_request(bytes).error() == Errc::limit_exceeded);
  for (const auto& request : requests()) {
    const auto whole = encode(request);
    for (std::size_t n = 0; n < whole.size(); ++n)
      REQUIRE_FALSE(decode_bootstrap_request(whole.substr(0, n)).has_value());
  }
}

TEST_CASE("damaged and random bytes never crash the bootstrap codec", "[bootstrap]") {
  base::Rng rng(3);
  for (int i = 0; i < 20000; ++i) {
    std::string bytes = encode(requests()[rng.in_range(0, 3)]);
    for (auto n = rng.in_range(1, 4); n > 0; --n)
      bytes[rng.in_range(0, bytes.size() - 1)] = static_cast<char>(rng.next());
    if (const auto request = decode_bootstrap_request(bytes)) REQUIRE_FALSE(encode(*request).empty());
    if (const auto reply = decode_bootstrap_reply(bytes)) REQUIRE_FALSE(encode(*reply).empty());
  }
}

TEST_CASE("a set of founders is decoded within its bounds", "[bootstrap]") {
  REQUIRE(*decode_founder_set(encode(set())) == set());
  REQUIRE(decode_founder_set("").error() == Errc::malformed);
  REQUIRE(decode_founder_set("\x02").error() == Errc::unsupported_version);
  REQUIRE(decode_founder_set(std::string(founder_set_bytes_max + 1, '\1')).error() == Errc::limit_exceeded);
  auto bytes = encode(set(0));
  bytes[bytes.size() - 2] = 65;
  REQUIRE(decode_founder_set(bytes).error() == Errc::limit_exceeded);
}

// The cluster id is a promise between versions: a founder that was updated in between must derive the same. The numbers
// were computed by another SHA-256 from the byte layout in founders.hpp.
TEST_CASE("cluster id and set hash are fixed functions of the set", "[bootstrap]") {
  const auto a = set();
  REQUIRE(base::to_hex(cluster_id_of(a)) == "49e42ce7cc6a63b5");
  REQUIRE(base::to_hex(set_hash(a)) == "f2ba5fb9926afb2e");
  auto b = a;
  b.attempt = 43;
  REQUIRE(set_hash(b) == set_hash(a));
  b.founders[0].advertise = "elsewhere:1";
  REQUIRE(cluster_id_of(b) == cluster_id_of(a));  // addresses are no identity
  REQUIRE(set_hash(b) != set_hash(a));            // but they are part of entry 1
  b = a;
  b.founders[0].node_id = base::NodeId(77);
  REQUIRE(cluster_id_of(b) != cluster_id_of(a));
  b = a;
  b.token = "token2";
  REQUIRE(cluster_id_of(b) != cluster_id_of(a));
}
