#include "net/peer/snapshot_message.hpp"

#include <lz4.h>

#include "base/assert.hpp"
#include "base/codec.hpp"

namespace whitewater::net {
namespace {

using base::ByteReader;
using base::ByteWriter;
using base::Errc;

constexpr std::uint8_t transfer_format_number = 1;

static_assert(snapshot_header_bytes_max + 37 <= snapshot_payload_bytes_max);
static_assert(snapshot_chunk_bytes_max + 8 <= snapshot_payload_bytes_max);

std::uint16_t to_wire(const std::optional<Errc>& reason) {
  return reason ? static_cast<std::uint16_t>(*reason) : std::uint16_t{0};
}

std::optional<Errc> from_wire(std::uint16_t reason) {
  return reason == 0 ? std::nullopt : std::optional(static_cast<Errc>(reason));
}

}  // namespace

std::string encode(const SnapshotOffer& offer) {
  WW_ASSERT(offer.header.size() <= snapshot_header_bytes_max);
  std::string out;
  ByteWriter writer(out);
  writer.u8(transfer_format_number);
  writer.u64(offer.term.value);
  writer.u64(offer.index.value);
  writer.u64(offer.index_term.value);
  writer.u64(offer.total_bytes);
  writer.blob(offer.header);
  WW_ASSERT(out.size() <= snapshot_payload_bytes_max);
  return out;
}

std::string encode(const SnapshotOfferReply& reply) {
  WW_ASSERT(reply.position.size() <= snapshot_position_bytes_max);
  std::string out;
  ByteWriter writer(out);
  writer.u8(transfer_format_number);
  writer.u16(to_wire(reply.refusal));
  writer.blob(reply.position);
  return out;
}

std::string encode(const SnapshotChunk& chunk) {
  WW_ASSERT(chunk.sequence > 0);
  WW_ASSERT(!chunk.bytes.empty());
  WW_ASSERT(chunk.bytes.size() <= snapshot_chunk_bytes_max);
  std::string out;
  out.reserve(sizeof chunk.sequence + chunk.bytes.size());
  ByteWriter writer(out);
  writer.u64(chunk.sequence);
  writer.bytes(chunk.bytes);
  return out;
}

std::optional<std::string> encode_compressed(const SnapshotChunk& chunk) {
  WW_ASSERT(chunk.sequence > 0);
  WW_ASSERT(chunk.bytes.size() <= snapshot_chunk_bytes_max);
  std::string out;
  ByteWriter writer(out);
  writer.u64(chunk.sequence);
  writer.u32(static_cast<std::uint32_t>(chunk.bytes.size()));
  const std::size_t head_bytes = out.size();
  const std::size_t room_bytes = chunk.bytes.size() / 8 * 7;
  out.resize(head_bytes + room_bytes);
  // LZ4 returns zero if the compressed data does not fit into `room_bytes`.
  const int size_bytes = LZ4_compress_default(chunk.bytes.data(), out.data() + head_bytes,
                                              static_cast<int>(chunk.bytes.size()), static_cast<int>(room_bytes));
  if (size_bytes <= 0) return std::nullopt;
  out.resize(head_bytes + static_cast<std::size_t>(size_bytes));
  return out;
}

std::string encode(const SnapshotAck& ack) {
  std::string out;
  ByteWriter(out).u64(ack.sequence);
  return out;
}

std::string encode(const SnapshotEnd& end) {
  WW_ASSERT(end.trailer.size() <= snapshot_trailer_bytes_max);
  std::string out;
  ByteWriter(out).blob(end.trailer);
  return out;
}

std::string encode(const SnapshotDone& done) {
  std::string out;
  ByteWriter writer(out);
  writer.u16(to_wire(done.failure));
  writer.u64(done.installed.value);
  return out;
}

base::Result<SnapshotOffer> decode_snapshot_offer(std::string_view bytes) {
  ByteReader reader(bytes);
  if (reader.u8() != transfer_format_number) return Errc::malformed;
  SnapshotOffer offer;
  offer.term = base::Term(reader.u64());
  offer.index = base::Index(reader.u64());
  offer.index_term = base::Term(reader.u64());
  offer.total_bytes = reader.u64();
  const auto header = reader.blob(snapshot_header_bytes_max);
  if (!reader.ok()) return Errc::malformed;
  offer.header = header;
  return offer;
}

base::Result<SnapshotOfferReply> decode_snapshot_offer_reply(std::string_view bytes) {
  ByteReader reader(bytes);
  if (reader.u8() != transfer_format_number) return Errc::malformed;
  const auto reason = reader.u16();
  const auto position = reader.blob(snapshot_position_bytes_max);
  if (!reader.ok() || reason > base::errc_wire_max) return Errc::malformed;
  return SnapshotOfferReply{.refusal = from_wire(reason), .position = std::string(position)};
}

base::Result<SnapshotChunk> decode_snapshot_chunk(std::string_view bytes) {
  ByteReader reader(bytes);
  const auto sequence = reader.u64();
  const auto chunk = reader.bytes(reader.remaining_bytes());
  if (!reader.ok() || sequence == 0) return Errc::malformed;
  if (chunk.empty() || chunk.size() > snapshot_chunk_bytes_max) return Errc::malformed;
  return SnapshotChunk{.sequence = sequence, .bytes = chunk};
}

base::Result<SnapshotChunk> decode_compressed_snapshot_chunk(std::string_view bytes, std::string& buffer) {
  ByteReader reader(bytes);
  const auto sequence = reader.u64();
  const std::size_t size_bytes = reader.u32();
  const auto block = reader.bytes(reader.remaining_bytes());
  if (!reader.ok() || sequence == 0) return Errc::malformed;
  if (size_bytes > snapshot_chunk_bytes_max || block.empty() || block.size() >= size_bytes) return Errc::malformed;
  buffer.resize(size_bytes);
  const int decoded_bytes =
      LZ4_decompress_safe(block.data(), buffer.data(), static_cast<int>(block.size()), static_cast<int>(size_bytes));
  if (decoded_bytes != static_cast<int>(size_bytes)) return Errc::malformed;
  return SnapshotChunk{.sequence = sequence, .bytes = buffer};
}

base::Result<SnapshotAck> decode_snapshot_ack(std::string_view bytes) {
  ByteReader reader(bytes);
  const SnapshotAck ack{.sequence = reader.u64()};
  if (!reader.ok()) return Errc::malformed;
  return ack;
}

base::Result<SnapshotEnd> decode_snapshot_end(std::string_view bytes) {
  ByteReader reader(bytes);
  const auto trailer = reader.blob(snapshot_trailer_bytes_max);
  if (!reader.ok()) return Errc::malformed;
  return SnapshotEnd{.trailer = std::string(trailer)};
}

base::Result<SnapshotDone> decode_snapshot_done(std::string_view bytes) {
  ByteReader reader(bytes);
  const auto reason = reader.u16();
  const auto installed = base::Index(reader.u64());
  if (!reader.ok() || reason > base::errc_wire_max) return Errc::malformed;
  return SnapshotDone{.failure = from_wire(reason), .installed = installed};
}

base::Errc snapshot_errc(boost::system::error_code error) {
  WW_ASSERT(error.failed());
  if (error.category() != base::error_category()) return Errc::cancelled;
  return static_cast<Errc>(error.value());
}

}  // namespace whitewater::net
