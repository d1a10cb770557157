// This file encodes and decodes the payloads of the handshake frames. Each payload starts with its own format number,
// so that a newer protocol version can still send a refusal that an older one understands. New fields are only ever
// appended, and a decoder ignores any bytes after the fields that it knows.
#include "base/assert.hpp"
#include "base/codec.hpp"
#include "core/lineage.hpp"
#include "net/peer/handshake.hpp"

namespace whitewater::net {
namespace {

using base::ByteReader;
using base::ByteWriter;
using base::Errc;

constexpr std::uint8_t format_number = 1;

void write(ByteWriter& writer, const core::EntryId& entry) {
  writer.u64(entry.index.value);
  writer.u64(entry.term.value);
}

core::EntryId read_entry_id(ByteReader& reader) {
  const core::Index index(reader.u64());
  return {index, core::Term(reader.u64())};
}

// Writes the fields that protocol version 2 appends to both Hello and HelloReply.
void write_run(ByteWriter& writer, base::RunId run, bool takes_part, const core::Testimony& testimony) {
  writer.u64(run.value);
  writer.u8(takes_part ? 1 : 0);
  writer.u64(testimony.term.value);
  write(writer, testimony.committed);
  write(writer, testimony.acknowledged);
}

void read_run(ByteReader& reader, base::RunId& run, bool& takes_part, core::Testimony& testimony) {
  run = base::RunId(reader.u64());
  takes_part = reader.u8() != 0;
  testimony.term = core::Term(reader.u64());
  testimony.committed = read_entry_id(reader);
  testimony.acknowledged = read_entry_id(reader);
}

// Each optional field of a handshake is preceded by one of these tags. The fields appear in the order of their tags.
constexpr std::uint8_t closure_tag = 1;
// Only protocol versions 6 to 8 send this tag. Its field is the id of an entry that the sender's log holds.
constexpr std::uint8_t promise_tag = 2;
constexpr std::uint8_t log_end_tag = 3;
constexpr std::uint8_t lineage_tag = 4;

void write_tagged(ByteWriter& writer, const Closure& closure, const core::Testimony& testimony) {
  if (closure != Closure()) {
    writer.u8(closure_tag);
    writer.u8(closure.is_closed ? 1 : 0);
    writer.u64(closure.as_of.value);
  }
  if (testimony.last != core::EntryId()) {
    writer.u8(log_end_tag);
    write(writer, testimony.last);
  }
  if (!testimony.lineage.spans.empty()) {
    writer.u8(lineage_tag);
    writer.blob(core::encode(testimony.lineage));
  }
}

void read_tagged(ByteReader& reader, Closure& closure, core::Testimony& testimony) {
  const auto next_tag = [&] { return reader.at_end() ? 0 : reader.u8(); };
  auto tag = next_tag();
  if (tag == closure_tag) {
    closure.is_closed = reader.u8() != 0;
    closure.as_of = base::Index(reader.u64());
    tag = next_tag();
  }
  if (tag == promise_tag || tag == log_end_tag) {
    testimony.last = read_entry_id(reader);
    tag = next_tag();
  }
  if (tag == lineage_tag) {
    // Treat a lineage (the summary of the terms in the sender's log) as absent if it is empty, as the encoder does.
    const auto lineage = core::decode_lineage(reader.blob(core::lineage_bytes_max));
    if (lineage && !lineage->spans.empty()) testimony.lineage = *lineage;
  }
}

std::string_view cut(std::string_view text, std::size_t bytes_max) { return text.substr(0, bytes_max); }

}  // namespace

std::string encode(const Hello& hello) {
  std::string out;
  ByteWriter writer(out);
  writer.u8(format_number);
  writer.u8(static_cast<std::uint8_t>(hello.channel));
  writer.u16(hello.version_min);
  writer.u16(hello.version_max);
  writer.u16(0);
  writer.u64(hello.cluster.value);
  writer.u64(hello.sender.value);
  writer.u64(hello.receiver.value);
  writer.u64(hello.incarnation.value);
  writer.blob(cut(hello.sender_name, core::member_name_bytes_max));
  writer.blob(cut(hello.sender_address, advertised_address_bytes_max));
  write_run(writer, hello.run, hello.takes_part, hello.testimony);
  write_tagged(writer, hello.closure, hello.testimony);
  WW_ASSERT(out.size() <= handshake_payload_bytes_max);
  return out;
}

base::Result<Hello> decode_hello(std::string_view bytes) {
  ByteReader reader(bytes);
  if (reader.u8() != format_number) return Errc::malformed;
  Hello hello;
  const auto channel = reader.u8();
  hello.version_min = reader.u16();
  hello.version_max = reader.u16();
  (void)reader.u16();
  hello.cluster = base::ClusterId(reader.u64());
  hello.sender = base::NodeId(reader.u64());
  hello.receiver = base::NodeId(reader.u64());
  hello.incarnation = base::Incarnation(reader.u64());
  hello.sender_name = reader.blob(core::member_name_bytes_max);
  hello.sender_address = reader.blob(advertised_address_bytes_max);
  if (reader.ok() && !reader.at_end()) read_run(reader, hello.run, hello.takes_part, hello.testimony);
  read_tagged(reader, hello.closure, hello.testimony);
  if (!reader.ok()) return Errc::malformed;
  if (channel < static_cast<std::uint8_t>(Channel::raft)) return Errc::malformed;
  if (channel > static_cast<std::uint8_t>(Channel::snapshot)) return Errc::malformed;
  if (hello.sender.is_zero()) return Errc::malformed;
  if (hello.version_min > hello.version_max) return Errc::malformed;
  hello.channel = static_cast<Channel>(channel);
  return hello;
}

std::string encode(const HelloReply& reply) {
  std::string out;
  ByteWriter writer(out);
  writer.u8(format_number);
  writer.u8(0);
  writer.u16(reply.version);
  writer.u64(reply.cluster.value);
  writer.u64(reply.node.value);
  writer.u64(reply.incarnation.value);
  writer.blob(cut(reply.name, core::member_name_bytes_max));
  writer.blob(cut(reply.address, advertised_address_bytes_max));
  write_run(writer, reply.run, reply.takes_part, reply.testimony);
  writer.u64(reply.known_incarnation.value);
  write_tagged(writer, reply.closure, reply.testimony);
  WW_ASSERT(out.size() <= handshake_payload_bytes_max);
  return out;
}

base::Result<HelloReply> decode_hello_reply(std::string_view bytes) {
  ByteReader reader(bytes);
  if (reader.u8() != format_number) return Errc::malformed;
  (void)reader.u8();
  HelloReply reply;
  reply.version = reader.u16();
  reply.cluster = base::ClusterId(reader.u64());
  reply.node = base::NodeId(reader.u64());
  reply.incarnation = base::Incarnation(reader.u64());
  reply.name = reader.blob(core::member_name_bytes_max);
  reply.address = reader.blob(advertised_address_bytes_max);
  if (reader.ok() && !reader.at_end()) {
    read_run(reader, reply.run, reply.takes_part, reply.testimony);
    reply.known_incarnation = base::Incarnation(reader.u64());
    read_tagged(reader, reply.closure, reply.testimony);
  }
  if (!reader.ok()) return Errc::malformed;
  if (reply.node.is_zero()) return Errc::malformed;
  return reply;
}

std::string encode(const Refusal& refusal) {
  std::string out;
  ByteWriter writer(out);
  writer.u8(format_number);
  writer.u8(static_cast<std::uint8_t>(refusal.reason));
  writer.u16(0);
  writer.u64(refusal.cluster.value);
  writer.u64(refusal.node.value);
  writer.u64(refusal.incarnation.value);
  writer.blob(cut(refusal.text, refusal_text_bytes_max));
  WW_ASSERT(out.size() <= handshake_payload_bytes_max);
  return out;
}

base::Result<Refusal> decode_refusal(std::string_view bytes) {
  ByteReader reader(bytes);
  if (reader.u8() != format_number) return Errc::malformed;
  Refusal refusal;
  const auto reason = reader.u8();
  (void)reader.u16();
  refusal.cluster = base::ClusterId(reader.u64());
  refusal.node = base::NodeId(reader.u64());
  refusal.incarnation = base::Incarnation(reader.u64());
  refusal.text = reader.blob(refusal_text_bytes_max);
  if (!reader.ok()) return Errc::malformed;
  if (reason < static_cast<std::uint8_t>(RefusalReason::malformed)) return Errc::malformed;
  if (reason > static_cast<std::uint8_t>(RefusalReason::plain_text)) return Errc::malformed;
  refusal.reason = static_cast<RefusalReason>(reason);
  return refusal;
}

std::string_view to_string(RefusalReason reason) {
  switch (reason) {
    case RefusalReason::malformed:
      return "malformed";
    case RefusalReason::unsupported_version:
      return "unsupported version";
    case RefusalReason::wrong_cluster:
      return "wrong cluster";
    case RefusalReason::wrong_receiver:
      return "wrong receiver";
    case RefusalReason::stale_incarnation:
      return "stale incarnation";
    case RefusalReason::self_connection:
      return "self connection";
    case RefusalReason::no_cluster:
      return "no cluster";
    case RefusalReason::overloaded:
      return "overloaded";
    case RefusalReason::undecided:
      return "undecided";
    case RefusalReason::copied:
      return "copied";
    case RefusalReason::plain_text:
      return "plain text";
  }
  return "unknown";
}

std::string_view to_string(Channel channel) {
  switch (channel) {
    case Channel::raft:
      return "raft";
    case Channel::control:
      return "control";
    case Channel::discovery:
      return "discovery";
    case Channel::snapshot:
      return "snapshot";
  }
  return "unknown";
}

base::Errc to_errc(RefusalReason reason) {
  switch (reason) {
    case RefusalReason::malformed:
      return Errc::malformed;
    case RefusalReason::unsupported_version:
      return Errc::unsupported_version;
    case RefusalReason::wrong_cluster:
    case RefusalReason::no_cluster:
      return Errc::wrong_cluster;
    case RefusalReason::wrong_receiver:
      return Errc::wrong_receiver;
    case RefusalReason::stale_incarnation:
      return Errc::stale_incarnation;
    case RefusalReason::self_connection:
      return Errc::self_connection;
    case RefusalReason::overloaded:
    case RefusalReason::undecided:
      return Errc::too_many_requests;
    case RefusalReason::copied:
      return Errc::stale_incarnation;
    case RefusalReason::plain_text:
      return Errc::not_trusted;
  }
  return Errc::malformed;
}

}  // namespace whitewater::net
