#include "founding/bootstrap_messages.hpp"

#include "base/assert.hpp"
#include "base/codec.hpp"

namespace whitewater::founding {

using base::ByteReader;
using base::ByteWriter;
using base::Errc;
using base::Result;

namespace {

enum class Kind : std::uint8_t {
  hello = rpc::hello.number,
  prepare = rpc::prepare.number,
  commit = rpc::commit.number,
  abort = rpc::abort.number,
  goodbye = rpc::goodbye.number,
  hello_reply = rpc::hello.answer_number,
  ack = rpc::prepare.answer_number
};

std::string_view cut(std::string_view text, std::size_t bytes_max) { return text.substr(0, bytes_max); }

ByteWriter begin(std::string& out, Kind kind) {
  ByteWriter writer(out);
  writer.u8(bootstrap_protocol_version);
  writer.u8(static_cast<std::uint8_t>(kind));
  return writer;
}

// These constants pack ClusterFacts into one 64-bit field of the HELLO message. During the bootstrap, that field
// carries PeerInfo::observed_hash. A sender that already belongs to a cluster has no such hash, so it reuses the field.
// Earlier versions write 0 in that case, and ignore the value.
constexpr std::uint64_t facts_are_stated = 1ULL << 63;
constexpr std::uint64_t facts_have_data = 1ULL << 32;
constexpr std::uint64_t facts_are_rebuilt = 1ULL << 33;
constexpr std::uint64_t facts_are_outranked = 1ULL << 34;
constexpr std::uint64_t facts_have_leader = 1ULL << 35;
constexpr std::uint64_t facts_are_lone = 1ULL << 36;
constexpr unsigned facts_revision_shift = 37;
constexpr std::uint64_t facts_revision_mask = 63;

std::uint64_t to_bits(const ClusterFacts& facts) {
  if (!facts.is_stated) return 0;
  return facts_are_stated | (facts.has_data ? facts_have_data : 0) | (facts.is_rebuilt ? facts_are_rebuilt : 0) |
         (facts.is_outranked ? facts_are_outranked : 0) | (facts.has_leader ? facts_have_leader : 0) |
         (facts.is_lone ? facts_are_lone : 0) | (facts.revision_bits & facts_revision_mask) << facts_revision_shift |
         facts.founded_at;
}

ClusterFacts to_facts(std::uint64_t bits) {
  if ((bits & facts_are_stated) == 0) return {};
  return {true,
          (bits & facts_have_data) != 0,
          static_cast<std::uint32_t>(bits),
          (bits & facts_are_rebuilt) != 0,
          (bits & facts_are_outranked) != 0,
          (bits & facts_have_leader) != 0,
          (bits & facts_are_lone) != 0,
          static_cast<std::uint8_t>(bits >> facts_revision_shift & facts_revision_mask)};
}

void put(ByteWriter& writer, const PeerInfo& info) {
  writer.blob(cut(info.name, core::member_name_bytes_max));
  writer.u64(info.node_id.value);
  writer.u64(info.incarnation.value);
  writer.u64(info.cluster_id.value);
  writer.u8(static_cast<std::uint8_t>(info.state));
  writer.u32(info.expect);
  writer.blob(cut(info.token, token_bytes_max));
  writer.u64(info.set_hash);
  writer.u64(info.state == MemberState::member ? to_bits(info.cluster) : info.observed_hash);
  writer.u64(info.term.value);
  writer.u64(info.commit.value);
  writer.blob(cut(info.advertise, advertise_bytes_max));
  WW_ASSERT(info.members.size() <= core::configuration_members_max);
  writer.u16(static_cast<std::uint16_t>(info.members.size()));
  for (const auto& member : info.members) {
    writer.u64(member.id.value);
    writer.blob(cut(member.name, advertise_bytes_max));
  }
}

// The take_*() functions report an invalid value through `error`. Truncated input is recorded by `reader` itself, which
// then stays in its failed state.
MemberState take_state(ByteReader& reader, Errc& error) {
  const auto value = reader.u8();
  if (value > static_cast<std::uint8_t>(MemberState::removed)) error = Errc::malformed;
  return static_cast<MemberState>(value);
}

PeerInfo take_info(ByteReader& reader, Errc& error) {
  PeerInfo info;
  info.name = reader.blob(core::member_name_bytes_max);
  info.node_id = base::NodeId(reader.u64());
  info.incarnation = base::Incarnation(reader.u64());
  info.cluster_id = base::ClusterId(reader.u64());
  info.state = take_state(reader, error);
  info.expect = reader.u32();
  info.token = reader.blob(token_bytes_max);
  info.set_hash = reader.u64();
  if (info.state == MemberState::member) {
    info.cluster = to_facts(reader.u64());
  } else {
    info.observed_hash = reader.u64();
  }
  info.term = base::Term(reader.u64());
  info.commit = base::Index(reader.u64());
  info.advertise = reader.blob(advertise_bytes_max);
  const auto count = reader.u16();
  if (count > core::configuration_members_max) {
    error = Errc::limit_exceeded;
    return info;
  }
  for (std::size_t i = 0; i < count && reader.ok(); ++i) {
    core::Member member;
    member.id = base::NodeId(reader.u64());
    member.name = reader.blob(advertise_bytes_max);
    info.members.push_back(std::move(member));
  }
  return info;
}

FounderSet take_set(ByteReader& reader, Errc& error) {
  auto set = decode_founder_set(reader.blob(founder_set_bytes_max));
  if (!set) {
    error = Errc::malformed;
    return {};
  }
  return std::move(*set);
}

Goodbye take_goodbye(ByteReader& reader, Errc& error) {
  Goodbye goodbye;
  goodbye.sender = base::NodeId(reader.u64());
  const auto count = reader.u16();
  if (count > core::configuration_members_max) {
    error = Errc::limit_exceeded;
    return goodbye;
  }
  for (std::size_t i = 0; i < count && reader.ok(); ++i) {
    core::Departure departure;
    departure.node = base::NodeId(reader.u64());
    departure.incarnation = base::Incarnation(reader.u64());
    const auto flags = reader.u8();
    if (flags > 1) error = Errc::malformed;
    departure.is_for_good = flags == 1;
    goodbye.departures.push_back(departure);
  }
  return goodbye;
}

Result<BootstrapRequest> take_request(Kind kind, ByteReader& reader, Errc& error) {
  switch (kind) {
    case Kind::hello:
      return Hello{take_info(reader, error)};
    case Kind::prepare: {
      Prepare prepare;
      prepare.sender = base::NodeId(reader.u64());
      prepare.receiver = base::NodeId(reader.u64());
      prepare.set = take_set(reader, error);
      return prepare;
    }
    case Kind::commit: {
      Commit commit;
      commit.sender = base::NodeId(reader.u64());
      commit.receiver = base::NodeId(reader.u64());
      commit.set_hash = reader.u64();
      commit.cluster_id = base::ClusterId(reader.u64());
      return commit;
    }
    case Kind::abort: {
      Abort abort;
      abort.sender = base::NodeId(reader.u64());
      abort.receiver = base::NodeId(reader.u64());
      abort.set_hash = reader.u64();
      abort.attempt = reader.u64();
      return abort;
    }
    case Kind::goodbye:
      return take_goodbye(reader, error);
    default:
      return Errc::malformed;
  }
}

Result<BootstrapReply> take_reply(Kind kind, ByteReader& reader, Errc& error) {
  if (kind == Kind::hello_reply) return HelloReply{take_info(reader, error)};
  if (kind != Kind::ack) return Errc::malformed;
  Ack ack;
  ack.node_id = base::NodeId(reader.u64());
  const auto accepted = reader.u8();
  if (accepted > 1) error = Errc::malformed;
  ack.accepted = accepted == 1;
  ack.state = take_state(reader, error);
  ack.set_hash = reader.u64();
  ack.cluster_id = base::ClusterId(reader.u64());
  ack.reason = reader.blob(reason_bytes_max);
  return ack;
}

// Decodes one message, which consists of a version byte, a kind byte and a body that `take` reads. Trailing bytes are
// an error.
template <class Message, class Take>
Result<Message> decode(std::string_view bytes, Take take) {
  if (bytes.size() > bootstrap_message_bytes_max) return Errc::limit_exceeded;
  ByteReader reader(bytes);
  const auto version = reader.u8();
  if (!reader.ok()) return Errc::malformed;
  if (version != bootstrap_protocol_version) return Errc::unsupported_version;
  const auto kind = static_cast<Kind>(reader.u8());
  Errc error{};
  auto message = take(kind, reader, error);
  if (!message) return message;
  if (error != Errc{}) return error;
  if (!reader.at_end()) return Errc::malformed;
  return message;
}

}  // namespace

std::string encode(const BootstrapRequest& request) {
  std::string out;
  if (const auto* hello = std::get_if<Hello>(&request)) {
    auto writer = begin(out, Kind::hello);
    put(writer, hello->sender);
  } else if (const auto* prepare = std::get_if<Prepare>(&request)) {
    auto writer = begin(out, Kind::prepare);
    writer.u64(prepare->sender.value);
    writer.u64(prepare->receiver.value);
    writer.blob(encode(prepare->set));
  } else if (const auto* commit = std::get_if<Commit>(&request)) {
    auto writer = begin(out, Kind::commit);
    writer.u64(commit->sender.value);
    writer.u64(commit->receiver.value);
    writer.u64(commit->set_hash);
    writer.u64(commit->cluster_id.value);
  } else if (const auto* abort = std::get_if<Abort>(&request)) {
    auto writer = begin(out, Kind::abort);
    writer.u64(abort->sender.value);
    writer.u64(abort->receiver.value);
    writer.u64(abort->set_hash);
    writer.u64(abort->attempt);
  } else {
    const auto& goodbye = std::get<Goodbye>(request);
    WW_ASSERT(goodbye.departures.size() <= core::configuration_members_max);
    auto writer = begin(out, Kind::goodbye);
    writer.u64(goodbye.sender.value);
    writer.u16(static_cast<std::uint16_t>(goodbye.departures.size()));
    for (const core::Departure& departure : goodbye.departures) {
      writer.u64(departure.node.value);
      writer.u64(departure.incarnation.value);
      writer.u8(departure.is_for_good ? 1 : 0);
    }
  }
  WW_ASSERT(out.size() <= bootstrap_message_bytes_max);
  return out;
}

std::string encode(const BootstrapReply& reply) {
  std::string out;
  if (const auto* hello = std::get_if<HelloReply>(&reply)) {
    auto writer = begin(out, Kind::hello_reply);
    put(writer, hello->info);
  } else {
    const auto& ack = std::get<Ack>(reply);
    auto writer = begin(out, Kind::ack);
    writer.u64(ack.node_id.value);
    writer.u8(ack.accepted ? 1 : 0);
    writer.u8(static_cast<std::uint8_t>(ack.state));
    writer.u64(ack.set_hash);
    writer.u64(ack.cluster_id.value);
    writer.blob(cut(ack.reason, reason_bytes_max));
  }
  WW_ASSERT(out.size() <= bootstrap_message_bytes_max);
  return out;
}

Result<BootstrapRequest> decode_bootstrap_request(std::string_view bytes) {
  return decode<BootstrapRequest>(bytes, take_request);
}

Result<BootstrapReply> decode_bootstrap_reply(std::string_view bytes) {
  return decode<BootstrapReply>(bytes, take_reply);
}

std::string_view describe(MemberState state) {
  switch (state) {
    case MemberState::fresh:
      return "fresh";
    case MemberState::prepared:
      return "prepared";
    case MemberState::member:
      return "member";
    case MemberState::removed:
      return "removed";
  }
  return "unknown";
}

std::string describe(const PeerInfo& info) {
  auto text = info.name + "/" + base::to_hex(info.node_id) + " " + std::string(describe(info.state));
  if (!info.cluster_id.is_zero()) text += " of " + base::to_hex(info.cluster_id);
  if (info.set_hash != 0) text += " set " + base::to_hex(info.set_hash);
  if (info.observed_hash != 0) text += " sees " + base::to_hex(info.observed_hash);
  return text + (info.expect == 0 ? " infers" : " expect " + std::to_string(info.expect));
}

}  // namespace whitewater::founding
