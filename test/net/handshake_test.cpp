// The first exchange of a peer connection: who is accepted, who is refused and what they are told.
#include "net/peer/handshake.hpp"

#include "base/codec.hpp"
#include "base/rng.hpp"
#include "catch.hpp"
#include "core/lineage.hpp"
#include "net/samples.hpp"

using namespace whitewater;
using namespace whitewater::net;
using samples::identity;

namespace {

const LocalIdentity self = identity(2, 5);
const LocalIdentity other = identity(1, 9);

const LastHeard nobody = [](base::NodeId, base::RunId) { return std::nullopt; };
const LastHeard just_now = [](base::NodeId, base::RunId) { return base::Instant(base::seconds(10)); };

AcceptDecision decide(const Hello& hello, const LocalIdentity& receiver, const LastHeard& heard = nobody) {
  RunTable runs;
  return decide_hello(hello, receiver, {base::Instant(base::seconds(10)), runs, heard});
}

AcceptDecision on_frame(const Frame& frame, RunTable& runs, const LastHeard& heard = nobody) {
  return on_first_frame(frame, self, {base::Instant(base::seconds(10)), runs, heard});
}

std::optional<RefusalReason> refusal_of(const Hello& hello, const LocalIdentity& receiver = self) {
  const auto decision = decide(hello, receiver);
  const auto* refused = std::get_if<Refused>(&decision);
  return refused == nullptr ? std::nullopt : std::optional(refused->refusal.reason);
}

Hello hello_to(std::uint64_t receiver, Channel channel = Channel::raft) {
  return make_hello(other, channel, base::NodeId(receiver));
}

Frame frame_of(FrameType type, std::string_view payload) {
  return {.type = type, .payload = payload, .owner = nullptr};
}

}  // namespace

TEST_CASE("hello, reply and refusal survive encoding") {
  const auto hello = hello_to(2, Channel::control);
  CHECK(decode_hello(encode(hello)).value() == hello);
  const HelloReply reply{.version = 1,
                         .cluster = self.cluster,
                         .node = self.node,
                         .incarnation = self.incarnation,
                         .name = "n",
                         .address = "a:1"};
  CHECK(decode_hello_reply(encode(reply)).value() == reply);
  auto told = hello;
  told.run = base::RunId(77);
  told.takes_part = true;
  told.testimony = {core::Term(4), {core::Index(9), core::Term(3)}, {core::Index(8), core::Term(2)}};
  CHECK(decode_hello(encode(told)).value() == told);
  told.testimony.last = {core::Index(10), core::Term(4)};
  CHECK(decode_hello(encode(told)).value() == told);
  // The versions 6 to 8 tell a promised entry there, under the tag 2.
  std::string earlier = encode(told);
  earlier[earlier.size() - 17] = 2;
  CHECK(decode_hello(earlier).value() == told);
  told.closure = {true, base::Index(5)};
  CHECK(decode_hello(encode(told)).value() == told);
  const Refusal refusal{.reason = RefusalReason::wrong_receiver,
                        .cluster = self.cluster,
                        .node = self.node,
                        .incarnation = self.incarnation,
                        .text = "why"};
  CHECK(decode_refusal(encode(refusal)).value() == refusal);
}

TEST_CASE("a hello carries a lineage, and a lineage without terms or with bad bytes reads as absent") {
  const Hello plain = hello_to(2);
  Hello told = plain;
  told.testimony.lineage = {{{core::Index(1), core::Index(300), core::Term(2), 77}}, core::Index(200)};
  CHECK(decode_hello(encode(told)).value() == told);

  const auto with_lineage = [&](std::string_view lineage) {
    constexpr std::uint8_t lineage_tag = 4;
    std::string bytes = encode(plain);
    base::ByteWriter writer(bytes);
    writer.u8(lineage_tag);
    writer.blob(lineage);
    return decode_hello(bytes).value();
  };
  CHECK(with_lineage(core::encode(told.testimony.lineage)) == told);
  CHECK(with_lineage(core::encode(core::Lineage{{}, core::Index(200)})) == plain);
  CHECK(with_lineage("\x01\x02") == plain);
}

TEST_CASE("names and addresses at their bounds fit the frame, longer ones are cut") {
  auto hello = hello_to(2);
  hello.sender_name.assign(5000, 'n');
  hello.sender_address.assign(5000, 'a');
  const auto decoded = decode_hello(encode(hello));
  REQUIRE(decoded.has_value());
  CHECK(decoded->sender_name.size() == core::member_name_bytes_max);
  CHECK(decoded->sender_address.size() == advertised_address_bytes_max);
}

TEST_CASE("fields that a later version appends are ignored") {
  CHECK(decode_hello(encode(hello_to(2)) + "more").value() == hello_to(2));
}

TEST_CASE("every prefix of a hello and random bytes are refused without a crash") {
  const auto bytes = encode(hello_to(2));
  constexpr std::size_t appended_bytes = 8 + 1 + 5 * 8;  // by version 2
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    const bool is_of_version_1 = size == bytes.size() - appended_bytes;
    CHECK(decode_hello(std::string_view(bytes).substr(0, size)).has_error() != is_of_version_1);
  }
  base::Rng rng(7);
  for (int round = 0; round < 5000; ++round) {
    std::string random(rng.in_range(0, 120), '\0');
    for (auto& byte : random) byte = static_cast<char>(rng.next());
    if (!random.empty()) random[0] = 1;
    (void)decode_hello(random);
    (void)decode_hello_reply(random);
    (void)decode_refusal(random);
  }
}

TEST_CASE("a hello without a sender, with an unknown channel or an empty range of versions is malformed") {
  auto hello = hello_to(2);
  hello.sender = base::NodeId();
  CHECK(decode_hello(encode(hello)).error() == base::Errc::malformed);
  hello = hello_to(2);
  hello.channel = static_cast<Channel>(9);
  CHECK(decode_hello(encode(hello)).error() == base::Errc::malformed);
  hello = hello_to(2);
  hello.version_min = 3;
  hello.version_max = 2;
  CHECK(decode_hello(encode(hello)).error() == base::Errc::malformed);
}

TEST_CASE("a member of the same cluster that names this one as receiver is accepted on every channel") {
  for (const auto channel : {Channel::raft, Channel::control, Channel::discovery, Channel::snapshot}) {
    const auto decision = decide(hello_to(2, channel), self);
    const auto* accepted = std::get_if<Accepted>(&decision);
    REQUIRE(accepted != nullptr);
    CHECK(accepted->peer.node == other.node);
    CHECK(accepted->peer.incarnation == other.incarnation);
    CHECK(accepted->peer.name == other.name);
    CHECK(accepted->peer.address == other.address);
    CHECK(accepted->peer.channel == channel);
    CHECK(accepted->reply.node == self.node);
    CHECK(accepted->reply.version == protocol_version_max);
  }
  CHECK(!refusal_of(hello_to(0)));  // any receiver
}

TEST_CASE("each reason to refuse, and none other") {
  CHECK(refusal_of(hello_to(3)) == RefusalReason::wrong_receiver);
  CHECK(refusal_of(hello_to(3, Channel::discovery)) == RefusalReason::wrong_receiver);
  CHECK(refusal_of(make_hello(identity(1, 9, 501), Channel::raft, self.node)) == RefusalReason::wrong_cluster);
  CHECK(refusal_of(make_hello(identity(1, 9, 0), Channel::raft, self.node)) == RefusalReason::wrong_cluster);
  CHECK(refusal_of(hello_to(2), identity(2, 5, 0)) == RefusalReason::no_cluster);
  auto newer = hello_to(2);
  newer.version_min = protocol_version_max + 1;
  newer.version_max = protocol_version_max + 3;
  CHECK(refusal_of(newer) == RefusalReason::unsupported_version);
  auto wider = hello_to(2);
  wider.version_max = protocol_version_max + 3;
  CHECK(!refusal_of(wider));
}

TEST_CASE("0012: a cluster that uses leases takes in nobody who does not know them, and says what is missing") {
  auto experienced = self;
  experienced.version_min = row_of(base::Feature::leases).protocol;
  auto earlier = hello_to(2);
  earlier.version_max = row_of(base::Feature::leases).protocol - 1;
  const auto decision = decide(earlier, experienced);
  const auto& refused = std::get<Refused>(decision);
  CHECK(refused.refusal.reason == RefusalReason::unsupported_version);
  CHECK(refused.refusal.text.find("from peer protocol 3 on") != std::string::npos);
  CHECK(!refusal_of(earlier));
  CHECK(!refusal_of(hello_to(2), experienced));
  // An earlier version refuses the same when it is dialled, because the lowest version that it is told is too high.
  CHECK(make_hello(experienced, Channel::raft, other.node).version_min == row_of(base::Feature::leases).protocol);
  // Everybody may still ask who is there.
  earlier.channel = Channel::discovery;
  CHECK(!refusal_of(earlier, experienced));
  CHECK(make_hello(experienced, Channel::discovery, other.node).version_min == protocol_version_min);
}

TEST_CASE("0012: only messages that hold a later command need a later protocol") {
  for (const core::Message& message : samples::every_message()) {
    CHECK(version_needed(message) ==
          (core::is_of_pulse(message.body) ? protocol_version_pulses : protocol_version_min));
  }
  auto append = samples::append(1, 3, 10);
  append.entries[1].type = core::EntryType{row_of(base::Feature::leases).entry_type};
  CHECK(version_needed(samples::message(append)) == row_of(base::Feature::leases).protocol);
  core::ForwardedProposals forwarded;
  forwarded.proposals = {{.request = {}, .payload = core::SharedBytes(std::string("\1put"))},
                         {.request = {}, .payload = core::SharedBytes(std::string("\2grant"))}};
  CHECK(version_needed(samples::message(forwarded)) == row_of(base::Feature::leases).protocol);
}

TEST_CASE("a member of peer protocol 13 is told only a symptom that it knows") {
  const auto told_to = [](std::uint16_t version) {
    core::Message message = samples::message(core::Pulse{.symptom = base::Symptom::entries_lost});
    adapt_to_version(message, version);
    return std::get<core::Pulse>(message.body).symptom;
  };
  CHECK(told_to(13) == base::Symptom::slow_link);
  CHECK(told_to(14) == base::Symptom::entries_lost);
}

TEST_CASE("discovery may cross clusters, and works for members without one") {
  CHECK(!refusal_of(make_hello(identity(1, 9, 501), Channel::discovery, self.node)));
  CHECK(!refusal_of(make_hello(identity(1, 9, 0), Channel::discovery, base::NodeId()), identity(2, 5, 0)));
}

TEST_CASE("a member that dials itself is told so") {
  const auto decision = decide(make_hello(self, Channel::raft, base::NodeId()), self);
  const auto& refused = std::get<Refused>(decision);
  CHECK(refused.refusal.reason == RefusalReason::self_connection);
  CHECK_FALSE(refused.is_own_original);
}

TEST_CASE("S63: of two processes with one identity the one that takes part is the original") {
  auto original = self;
  original.run = base::RunId(1);
  original.takes_part = true;
  auto copy = self;
  copy.run = base::RunId(2);
  copy.incarnation = base::Incarnation(900);  // a copy counts on from where it was made
  CHECK(refusal_of(make_hello(copy, Channel::discovery, base::NodeId(77)), original) == RefusalReason::copied);
  const auto decision = decide(make_hello(original, Channel::raft, base::NodeId(77)), copy);
  CHECK(std::get<Refused>(decision).refusal.reason == RefusalReason::self_connection);
  CHECK(std::get<Refused>(decision).is_own_original);
  // If both take part neither decides: the other members know which run came later.
  copy.takes_part = true;
  CHECK_FALSE(std::get<Refused>(decide(make_hello(original, Channel::raft, base::NodeId()), copy)).is_own_original);
  CHECK(refusal_of(make_hello(copy, Channel::raft, base::NodeId()), original) == RefusalReason::self_connection);
}

TEST_CASE("an earlier run of a member is refused after a later one, and told which") {
  RunTable runs;
  const auto call = [&](std::uint64_t incarnation, std::uint64_t run) {
    auto caller = identity(1, incarnation);
    caller.run = base::RunId(run);
    caller.takes_part = true;
    const auto bytes = encode(make_hello(caller, Channel::raft, self.node));
    return on_frame(frame_of(FrameType::hello, bytes), runs);
  };
  CHECK(std::holds_alternative<Accepted>(call(8, 80)));
  CHECK(std::holds_alternative<Accepted>(call(9, 90)));
  CHECK(std::get<Accepted>(call(10, 100)).reply.known_incarnation == base::Incarnation(9));
  const auto refused = call(8, 80);
  CHECK(std::get<Refused>(refused).refusal.reason == RefusalReason::stale_incarnation);
  CHECK(std::get<Refused>(refused).refusal.incarnation == base::Incarnation(10));
}

TEST_CASE("S63: a second process of a connected member waits, and version 1 is told what it understands") {
  RunTable runs;
  CHECK(std::holds_alternative<Accepted>(on_frame(frame_of(FrameType::hello, encode(hello_to(2))), runs)));
  auto copy = make_hello(identity(1, 10), Channel::raft, self.node);
  const auto undecided = on_frame(frame_of(FrameType::hello, encode(copy)), runs, just_now);
  CHECK(std::get<Refused>(undecided).refusal.reason == RefusalReason::undecided);
  copy.version_max = 1;
  const auto old = on_frame(frame_of(FrameType::hello, encode(copy)), runs, just_now);
  CHECK(std::get<Refused>(old).refusal.reason == RefusalReason::overloaded);
}

TEST_CASE("only members of the own cluster are remembered") {
  RunTable runs;
  const auto stranger = encode(make_hello(identity(1, 900, 501), Channel::discovery, base::NodeId()));
  CHECK(std::holds_alternative<Accepted>(on_frame(frame_of(FrameType::hello, stranger), runs)));
  CHECK(runs.current(base::NodeId(1)).is_zero());
  const auto member = encode(hello_to(2));
  CHECK(std::holds_alternative<Accepted>(on_frame(frame_of(FrameType::hello, member), runs)));
  CHECK(runs.newest_incarnation(base::NodeId(1)) == base::Incarnation(9));
}

TEST_CASE("a first frame that is no hello is refused") {
  RunTable runs;
  for (const auto type : {FrameType::messages, FrameType::ping, FrameType::bootstrap, FrameType::hello_reply}) {
    const auto decision = on_frame(frame_of(type, encode(hello_to(2))), runs);
    CHECK(std::get<Refused>(decision).refusal.reason == RefusalReason::malformed);
  }
  CHECK(std::get<Refused>(on_frame(frame_of(FrameType::hello, "junk"), runs)).refusal.reason ==
        RefusalReason::malformed);
}

TEST_CASE("the dialler accepts only an answer that fits its hello") {
  const auto sent = hello_to(2);
  HelloReply reply{.version = 1,
                   .cluster = self.cluster,
                   .node = self.node,
                   .incarnation = self.incarnation,
                   .name = "n",
                   .address = "a"};
  const auto decide_on = [&] {
    const auto bytes = encode(reply);
    return decide_reply(frame_of(FrameType::hello_reply, bytes), sent);
  };
  REQUIRE(decide_on().has_value());
  CHECK(std::get<PeerInfo>(*decide_on()).node == self.node);
  reply.node = base::NodeId(3);
  CHECK(decide_on().error() == base::Errc::wrong_receiver);
  reply.node = self.node;
  reply.cluster = base::ClusterId(501);
  CHECK(decide_on().error() == base::Errc::wrong_cluster);
  reply.cluster = self.cluster;
  reply.version = protocol_version_max + 1;
  CHECK(decide_on().error() == base::Errc::unsupported_version);
  CHECK(decide_reply(frame_of(FrameType::messages, ""), sent).error() == base::Errc::malformed);
  const auto refusal = encode(
      Refusal{.reason = RefusalReason::overloaded, .cluster = {}, .node = {}, .incarnation = {}, .text = "full"});
  const auto refused = decide_reply(frame_of(FrameType::refused, refusal), sent);
  CHECK(std::get<Refusal>(*refused).text == "full");
}

TEST_CASE("every reason has a name and an error of its own kind") {
  for (int reason = 1; reason <= static_cast<int>(RefusalReason::copied); ++reason) {
    CHECK(to_string(static_cast<RefusalReason>(reason)) != "unknown");
    CHECK(static_cast<int>(to_errc(static_cast<RefusalReason>(reason))) != 0);
  }
}
