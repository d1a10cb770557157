#include "net/peer/message_codec.hpp"

#include <limits>
#include <optional>
#include <utility>
#include <variant>

#include "base/assert.hpp"
#include "base/codec.hpp"

namespace whitewater::net {
namespace {

using base::ByteReader;
using base::ByteWriter;
using base::Errc;
using base::Index;
using base::NodeId;
using base::Result;
using base::SharedBytes;
using base::Term;

// The message kind, which is the first byte of an encoded message. A number must never be reused for another kind.
enum class Kind : std::uint8_t {
  append_request = 1,
  append_response = 2,
  heartbeat = 3,
  heartbeat_response = 4,
  vote_request = 5,
  vote_response = 6,
  timeout_now = 7,
  forwarded_proposals = 8,
  forward_rejected = 9,
  read_index_request = 10,
  read_index_response = 11,
  forwarded_change = 12,
  pulse = 13,
  pulse_answer = 14,
};

constexpr std::size_t head_bytes = 1 + 8 + 8 + 8;
constexpr std::size_t append_head_bytes = 3 * 8 + 4;
constexpr std::size_t entry_head_bytes = 8 + 1 + 16 + 4;
constexpr std::size_t proposal_head_bytes = 16 + 4;
constexpr std::size_t request_id_bytes = 16;
constexpr std::size_t acknowledged_bytes = 3 * 8;
constexpr std::size_t status_bytes = 1 + 4;
// The maximum encoded size of a configuration change. Each changed member takes a kind, an id and a name.
constexpr std::size_t change_bytes_max =
    3 + core::configuration_members_max * (1 + 8 + 4 + core::member_name_bytes_max);

// A visitor that returns the encoded size of each type of message body.
struct BodySize {
  std::size_t operator()(const core::AppendRequest& body) const {
    std::size_t size = append_head_bytes + (body.promised.is_zero() ? 0 : 8);
    for (const auto& entry : body.entries) size += entry_head_bytes + entry.payload.size_bytes();
    return size;
  }
  std::size_t operator()(const core::AppendResponse&) const { return 1 + 3 * 8; }
  std::size_t operator()(const core::Heartbeat& body) const {
    return 4 * 8 + (body.acknowledged.empty() ? 0 : 4 + acknowledged_bytes * body.acknowledged.size());
  }
  std::size_t operator()(const core::HeartbeatResponse&) const { return 8; }
  std::size_t operator()(const core::VoteRequest&) const { return 1 + 2 * 8; }
  std::size_t operator()(const core::VoteResponse&) const { return 1; }
  std::size_t operator()(const core::TimeoutNow&) const { return 0; }
  std::size_t operator()(const core::ForwardedProposals& body) const {
    std::size_t size = 4;
    for (const auto& proposal : body.proposals) size += proposal_head_bytes + proposal.payload.size_bytes();
    return size;
  }
  std::size_t operator()(const core::ForwardedChange& body) const {
    return request_id_bytes + 4 + core::encode(body.change).size();
  }
  std::size_t operator()(const core::ForwardRejected& body) const {
    return 2 + 4 + request_id_bytes * body.requests.size();
  }
  std::size_t operator()(const core::ReadIndexRequest&) const { return 8; }
  std::size_t operator()(const core::ReadIndexResponse&) const { return 8 + 1 + 8; }
  std::size_t operator()(const core::Pulse& body) const { return 2 * 8 + 2 * 4 + 2 + 4 + 8 * body.late.size(); }
  std::size_t operator()(const core::PulseAnswer&) const { return 8; }
};

std::uint8_t flags(bool first, bool second = false) {
  return static_cast<std::uint8_t>((first ? 1U : 0U) | (second ? 2U : 0U));
}

// Returns true if `message.status` must be encoded. A default status is left out of the encoding. For an older peer
// that does not know the field, the sender therefore only has to clear `message.status`.
bool has_status(const core::Message& message) {
  return message.status != core::MemberStatus{} && core::carries_status(message.body);
}

class Encoder {
 public:
  Encoder(const core::Message& message, MessageSink& sink) : message_(message), sink_(sink) {}

  void operator()(const core::AppendRequest& body) {
    WW_ASSERT(body.entries.size() <= core::message_entries_max);
    head(Kind::append_request);
    u64(body.prev_index.value);
    u64(body.prev_term.value);
    u64(body.commit.value);
    writer().u32(static_cast<std::uint32_t>(body.entries.size()));
    Index expected = body.prev_index.next();
    for (const auto& entry : body.entries) {
      // An entry's index is not encoded, because the receiver derives it from `prev_index`.
      WW_ASSERT_MSG(entry.index == expected, "the entries of an append are contiguous");
      expected = expected.next();
      u64(entry.term.value);
      writer().u8(static_cast<std::uint8_t>(entry.type));
      request_id(entry.request);
      payload(entry.payload);
    }
    if (!body.promised.is_zero()) u64(body.promised.value);
  }
  void operator()(const core::AppendResponse& body) {
    head(Kind::append_response);
    writer().u8(flags(body.rejected));
    u64(body.index.value);
    u64(body.hint_index.value);
    u64(body.hint_term.value);
  }
  void operator()(const core::Heartbeat& body) {
    head(Kind::heartbeat);
    u64(body.commit.value);
    u64(body.read_round);
    u64(body.released.value);
    u64(body.leader_commit.value);
    // An empty list is omitted entirely, which gives the format of protocol version 1.
    if (body.acknowledged.empty()) return;
    writer().u32(static_cast<std::uint32_t>(body.acknowledged.size()));
    for (const core::Acknowledged& one : body.acknowledged) {
      u64(one.member.value);
      u64(one.entry.index.value);
      u64(one.entry.term.value);
    }
  }
  void operator()(const core::HeartbeatResponse& body) {
    head(Kind::heartbeat_response);
    u64(body.read_round);
  }
  void operator()(const core::VoteRequest& body) {
    head(Kind::vote_request);
    writer().u8(flags(body.pre_vote, body.transfer));
    u64(body.last_index.value);
    u64(body.last_term.value);
  }
  void operator()(const core::VoteResponse& body) {
    head(Kind::vote_response);
    writer().u8(flags(body.pre_vote, body.granted));
  }
  void operator()(const core::TimeoutNow&) { head(Kind::timeout_now); }
  void operator()(const core::ForwardedProposals& body) {
    WW_ASSERT(body.proposals.size() <= core::message_entries_max);
    head(Kind::forwarded_proposals);
    writer().u32(static_cast<std::uint32_t>(body.proposals.size()));
    for (const auto& proposal : body.proposals) {
      request_id(proposal.request);
      payload(proposal.payload);
    }
  }
  void operator()(const core::ForwardedChange& body) {
    head(Kind::forwarded_change);
    request_id(body.request);
    writer().blob(core::encode(body.change));
  }
  void operator()(const core::ForwardRejected& body) {
    WW_ASSERT(body.requests.size() <= core::message_entries_max);
    head(Kind::forward_rejected);
    writer().u16(static_cast<std::uint16_t>(body.reason));
    writer().u32(static_cast<std::uint32_t>(body.requests.size()));
    for (const auto& request : body.requests) request_id(request);
  }
  void operator()(const core::ReadIndexRequest& body) {
    head(Kind::read_index_request);
    u64(body.tag);
  }
  void operator()(const core::ReadIndexResponse& body) {
    head(Kind::read_index_response);
    u64(body.tag);
    writer().u8(flags(body.refused));
    u64(body.index.value);
  }
  void operator()(const core::Pulse& body) {
    head(Kind::pulse);
    u64(body.round);
    u64(body.leader.value);
    writer().u32(body.write_age_ms);
    writer().u32(body.lag_ms);
    writer().u8(static_cast<std::uint8_t>(body.symptom));
    writer().u8(flags(body.is_busy, body.is_in_preferred_zone));
    writer().u32(static_cast<std::uint32_t>(body.late.size()));
    for (const NodeId member : body.late) u64(member.value);
  }
  void operator()(const core::PulseAnswer& body) {
    head(Kind::pulse_answer);
    u64(body.round);
  }

 private:
  ByteWriter writer() { return ByteWriter(sink_.inline_bytes()); }
  void u64(std::uint64_t value) { writer().u64(value); }
  void head(Kind kind) {
    writer().u8(static_cast<std::uint8_t>(kind));
    u64(message_.from.value);
    u64(message_.to.value);
    u64(message_.term.value);
  }
  void request_id(const core::RequestId& request) {
    u64(request.node.value);
    u64(request.sequence);
  }
  void payload(const SharedBytes& bytes) {
    WW_ASSERT(bytes.size_bytes() <= core::entry_payload_bytes_max);
    writer().u32(static_cast<std::uint32_t>(bytes.size_bytes()));
    sink_.payload(bytes);
  }

  const core::Message& message_;
  MessageSink& sink_;
};

// Decoder decodes one message. It remembers only the first error, and reports it once decoding has finished.
class Decoder {
 public:
  Decoder(std::string_view bytes, SliceSource& slices) : reader_(bytes), slices_(slices) {}

  Result<core::Message> decode() {
    const auto kind = reader_.u8();
    core::Message message;
    message.from = NodeId(reader_.u64());
    message.to = NodeId(reader_.u64());
    message.term = Term(reader_.u64());
    if (!reader_.ok()) return Errc::malformed;
    if (!decode_body(static_cast<Kind>(kind), message.body)) return Errc::unsupported_version;
    if (core::carries_status(message.body) && reader_.ok() && !reader_.at_end()) {
      message.status.is_store_damaged = (flag_bits(1) & 1U) != 0;
      message.status.room_bytes = reader_.u32();
      if (!has_status(message)) refuse(Errc::malformed);
    }
    if (refusal_) return *refusal_;
    if (!reader_.ok() || !reader_.at_end()) return Errc::malformed;
    return message;
  }

 private:
  bool decode_body(Kind kind, core::MessageBody& out) {
    switch (kind) {
      case Kind::append_request:
        return append_request(out.emplace<core::AppendRequest>());
      case Kind::append_response:
        return append_response(out.emplace<core::AppendResponse>());
      case Kind::heartbeat:
        return heartbeat(out.emplace<core::Heartbeat>());
      case Kind::heartbeat_response:
        out = core::HeartbeatResponse{.read_round = reader_.u64()};
        return true;
      case Kind::vote_request:
        return vote_request(out.emplace<core::VoteRequest>());
      case Kind::vote_response:
        return vote_response(out.emplace<core::VoteResponse>());
      case Kind::timeout_now:
        out = core::TimeoutNow{};
        return true;
      case Kind::forwarded_proposals:
        return forwarded_proposals(out.emplace<core::ForwardedProposals>());
      case Kind::forward_rejected:
        return forward_rejected(out.emplace<core::ForwardRejected>());
      case Kind::forwarded_change:
        return forwarded_change(out.emplace<core::ForwardedChange>());
      case Kind::read_index_request:
        out = core::ReadIndexRequest{.tag = reader_.u64()};
        return true;
      case Kind::read_index_response:
        return read_index_response(out.emplace<core::ReadIndexResponse>());
      case Kind::pulse:
        return pulse(out.emplace<core::Pulse>());
      case Kind::pulse_answer:
        out = core::PulseAnswer{.round = reader_.u64()};
        return true;
    }
    return false;
  }

  bool append_request(core::AppendRequest& body) {
    body.prev_index = index();
    body.prev_term = Term(reader_.u64());
    body.commit = index();
    const auto count = this->count(entry_head_bytes);
    if (body.prev_index.value > std::numeric_limits<std::uint64_t>::max() - count) refuse(Errc::malformed);
    if (refusal_ || !reader_.ok()) return true;
    body.entries.reserve(count);
    for (std::size_t i = 0; i < count; ++i) {
      core::Entry entry;
      entry.index = body.prev_index + (i + 1);
      entry.term = Term(reader_.u64());
      const auto type = reader_.u8();
      entry.request = request_id();
      entry.payload = payload();
      if (!reader_.ok() || refusal_) break;
      if (type < static_cast<std::uint8_t>(core::EntryType::noop)) refuse(Errc::malformed);
      if (type > static_cast<std::uint8_t>(core::entry_type_max)) refuse(Errc::malformed);
      entry.type = static_cast<core::EntryType>(type);
      body.entries.push_back(std::move(entry));
    }
    if (refusal_ || !reader_.ok() || reader_.at_end()) return true;
    body.promised = index();
    if (body.promised.is_zero()) refuse(Errc::malformed);
    return true;
  }
  bool append_response(core::AppendResponse& body) {
    body.rejected = (flag_bits(1) & 1U) != 0;
    body.index = index();
    body.hint_index = index();
    body.hint_term = Term(reader_.u64());
    return true;
  }
  bool heartbeat(core::Heartbeat& body) {
    body.commit = index();
    body.read_round = reader_.u64();
    body.released = index();
    body.leader_commit = index();
    if (!reader_.ok() || reader_.at_end()) return true;
    const auto count = this->count(acknowledged_bytes);
    if (count == 0 || count > core::configuration_members_max) refuse(Errc::malformed);
    if (refusal_ || !reader_.ok()) return true;
    body.acknowledged.reserve(count);
    for (std::size_t i = 0; i < count; ++i) {
      const NodeId member(reader_.u64());
      const Index entry = index();
      body.acknowledged.push_back({member, {entry, Term(reader_.u64())}});
    }
    return true;
  }
  bool vote_request(core::VoteRequest& body) {
    const auto bits = flag_bits(2);
    body.pre_vote = (bits & 1U) != 0;
    body.transfer = (bits & 2U) != 0;
    body.last_index = index();
    body.last_term = Term(reader_.u64());
    return true;
  }
  bool vote_response(core::VoteResponse& body) {
    const auto bits = flag_bits(2);
    body.pre_vote = (bits & 1U) != 0;
    body.granted = (bits & 2U) != 0;
    return true;
  }
  bool forwarded_proposals(core::ForwardedProposals& body) {
    const auto count = this->count(proposal_head_bytes);
    body.proposals.reserve(count);
    for (std::size_t i = 0; i < count && reader_.ok() && !refusal_; ++i) {
      const auto request = request_id();
      body.proposals.push_back({.request = request, .payload = payload()});
    }
    return true;
  }
  bool forwarded_change(core::ForwardedChange& body) {
    body.request = request_id();
    const auto bytes = reader_.blob(change_bytes_max);
    if (!reader_.ok()) return true;
    auto change = core::decode_change(bytes);
    if (!change) {
      refuse(static_cast<Errc>(change.error().value()));
      return true;
    }
    body.change = std::move(*change);
    return true;
  }
  bool forward_rejected(core::ForwardRejected& body) {
    const auto reason = reader_.u16();
    if (reader_.ok() && (reason == 0 || reason > base::errc_wire_max)) refuse(Errc::malformed);
    body.reason = static_cast<Errc>(reason);
    const auto count = this->count(request_id_bytes);
    body.requests.reserve(count);
    for (std::size_t i = 0; i < count; ++i) body.requests.push_back(request_id());
    return true;
  }
  bool read_index_response(core::ReadIndexResponse& body) {
    body.tag = reader_.u64();
    body.refused = (flag_bits(1) & 1U) != 0;
    body.index = index();
    return true;
  }
  bool pulse(core::Pulse& body) {
    body.round = reader_.u64();
    body.leader = NodeId(reader_.u64());
    body.write_age_ms = reader_.u32();
    body.lag_ms = reader_.u32();
    const auto symptom = reader_.u8();
    const auto bits = flag_bits(2);
    const auto count = this->count(8);
    if (symptom >= base::symptoms.size() || count > 2 * core::configuration_members_max) refuse(Errc::malformed);
    if (refusal_) return true;
    body.symptom = static_cast<base::Symptom>(symptom);
    body.is_busy = (bits & 1U) != 0;
    body.is_in_preferred_zone = (bits & 2U) != 0;
    for (std::size_t i = 0; i < count; ++i) body.late.emplace_back(reader_.u64());
    return true;
  }

  Index index() { return Index(reader_.u64()); }
  core::RequestId request_id() {
    const NodeId node(reader_.u64());
    return {.node = node, .sequence = reader_.u64()};
  }
  // Reads an element count, and checks that the remaining bytes can hold that many elements of at least
  // `element_bytes_min` each. If the count is too large, it records an error and returns 0.
  std::size_t count(std::size_t element_bytes_min) {
    const std::size_t count = reader_.u32();
    if (count > core::message_entries_max) {
      refuse(Errc::limit_exceeded);
      return 0;
    }
    if (count * element_bytes_min > reader_.remaining_bytes()) {
      refuse(Errc::malformed);
      return 0;
    }
    return count;
  }
  SharedBytes payload() {
    const std::size_t size = reader_.u32();
    if (size > core::entry_payload_bytes_max) refuse(Errc::limit_exceeded);
    payload_bytes_ += size;
    largest_bytes_ = std::max<std::size_t>(largest_bytes_, size);
    if (payload_bytes_ > std::max<std::size_t>(core::message_payload_bytes_max, largest_bytes_))
      refuse(Errc::limit_exceeded);
    if (refusal_) return {};
    const auto part = reader_.bytes(size);
    if (part.empty()) return {};
    return slices_.slice(part);
  }
  std::uint8_t flag_bits(unsigned bit_count) {
    const auto bits = reader_.u8();
    if ((bits >> bit_count) != 0) refuse(Errc::malformed);
    return bits;
  }
  void refuse(Errc why) {
    if (!refusal_) refusal_ = why;
  }

  ByteReader reader_;
  SliceSource& slices_;
  std::optional<Errc> refusal_;
  std::size_t payload_bytes_ = 0;
  std::size_t largest_bytes_ = 0;  // The size of the largest payload decoded so far.
};

}  // namespace

void encode_message(const core::Message& message, MessageSink& sink) {
  std::visit(Encoder(message, sink), message.body);
  if (!has_status(message)) return;
  ByteWriter writer(sink.inline_bytes());
  writer.u8(flags(message.status.is_store_damaged));
  writer.u32(message.status.room_bytes);
}

std::size_t encoded_size_bytes(const core::Message& message) {
  return head_bytes + std::visit(BodySize{}, message.body) + (has_status(message) ? status_bytes : 0);
}

SharedBytes SliceSource::slice(std::string_view part) {
  WW_ASSERT(part.data() >= bytes_.data());
  WW_ASSERT(part.data() + part.size() <= bytes_.data() + bytes_.size());
  if (shared_begin_ == nullptr) {
    if (owner_ == nullptr) {
      auto copy = std::make_shared<const std::string>(bytes_);
      shared_begin_ = copy->data();
      owner_ = std::move(copy);
    } else {
      shared_begin_ = bytes_.data();
    }
  }
  return {owner_, std::string_view(shared_begin_ + (part.data() - bytes_.data()), part.size())};
}

Result<core::Message> decode_message(std::string_view bytes, SliceSource& slices) {
  return Decoder(bytes, slices).decode();
}

Result<void> decode_messages(std::string_view payload, const std::shared_ptr<const void>& owner,
                             std::vector<core::Message>& out) {
  SliceSource slices(payload, owner);
  ByteReader reader(payload);
  while (!reader.at_end()) {
    const auto bytes = reader.blob(payload.size());
    if (!reader.ok()) return Errc::malformed;
    auto message = decode_message(bytes, slices);
    if (message.has_error()) return message.error();
    out.push_back(std::move(*message));
  }
  return {};
}

}  // namespace whitewater::net
