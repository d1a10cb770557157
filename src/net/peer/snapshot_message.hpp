// This file encodes and decodes the frames of a snapshot transfer, which uses its own connection (Channel::snapshot,
// docs/internals/wire-protocol.md). A transfer consists of an offer and its reply, numbered chunks with cumulative
// acknowledgements, an end frame, and the outcome. snapshot_fsm.hpp enforces that order.
//
// The snapshot's header, chunks, trailer and resume position are opaque to this code, and it does no I/O. The decoders
// are safe on arbitrary input: they check every length against its limit before they allocate memory.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "net/peer/frame.hpp"

namespace whitewater::net {

inline constexpr std::size_t snapshot_header_bytes_max = 1UL << 20;
// The maximum size of a snapshot chunk. It exceeds the store's largest record, because a record is never split across
// chunks.
inline constexpr std::size_t snapshot_chunk_bytes_max = (11UL << 20) + (512UL << 10);
inline constexpr std::size_t snapshot_position_bytes_max = 64;
inline constexpr std::size_t snapshot_trailer_bytes_max = 64;
// The maximum frame payload that a snapshot's sender sends: the largest chunk plus the fixed fields. The receiver's
// frames fit within `handshake_payload_bytes_max`.
inline constexpr std::size_t snapshot_payload_bytes_max = snapshot_chunk_bytes_max + 64;

struct SnapshotOffer {
  base::Term term;                // The term in which the sender is the leader.
  base::Index index;              // The index of the last entry that the snapshot covers.
  base::Term index_term;          // The term of the entry at `index`.
  std::uint64_t total_bytes = 0;  // The total size of all chunks, or 0 if unknown. It only serves to show progress.
  std::string header;             // An opaque header of at most `snapshot_header_bytes_max` bytes.
  bool operator==(const SnapshotOffer&) const = default;
};

// The receiver's reply to a snapshot offer: either a refusal, or the position from which to resume. By convention,
// too_many_requests means that another transfer is running, not_leader means that the sender's term is stale, and
// unsupported_version means that the receiver accepts no snapshots.
struct SnapshotOfferReply {
  std::optional<base::Errc> refusal;
  // The opaque position from which to resume, of at most `snapshot_position_bytes_max` bytes. If it is empty, the
  // transfer starts from the beginning.
  std::string position;
  bool operator==(const SnapshotOfferReply&) const = default;
};

// One chunk of a snapshot. Chunks are numbered from 1 on each connection. After decoding, `bytes` points into the
// frame.
struct SnapshotChunk {
  std::uint64_t sequence = 0;
  std::string_view bytes;  // The chunk's data: between 1 and `snapshot_chunk_bytes_max` bytes.
  bool operator==(const SnapshotChunk&) const = default;
};

// Acknowledges that the receiver's handler has consumed all chunks up to and including `sequence`.
struct SnapshotAck {
  std::uint64_t sequence = 0;
  bool operator==(const SnapshotAck&) const = default;
};

struct SnapshotEnd {
  std::string trailer;  // An opaque trailer of at most `snapshot_trailer_bytes_max` bytes.
  bool operator==(const SnapshotEnd&) const = default;
};

// The receiver's final message. It reports either a failure, or that the snapshot is installed up to the log index
// `installed`.
struct SnapshotDone {
  std::optional<base::Errc> failure;
  base::Index installed;
  bool operator==(const SnapshotDone&) const = default;
};

// These functions return the frame payload for each message. They assert that no field exceeds its size limit.
[[nodiscard]] std::string encode(const SnapshotOffer& offer);
[[nodiscard]] std::string encode(const SnapshotOfferReply& reply);
[[nodiscard]] std::string encode(const SnapshotChunk& chunk);
[[nodiscard]] std::string encode(const SnapshotAck& ack);
[[nodiscard]] std::string encode(const SnapshotEnd& end);
[[nodiscard]] std::string encode(const SnapshotDone& done);
// Returns the payload of a `snapshot_compressed_chunk` frame, or nullopt if compression would save less than an eighth
// of the size.
[[nodiscard]] std::optional<std::string> encode_compressed(const SnapshotChunk& chunk);
// These decoders fail with Errc::malformed if the bytes are invalid or a length exceeds its limit.
[[nodiscard]] base::Result<SnapshotOffer> decode_snapshot_offer(std::string_view bytes);
[[nodiscard]] base::Result<SnapshotOfferReply> decode_snapshot_offer_reply(std::string_view bytes);
[[nodiscard]] base::Result<SnapshotChunk> decode_snapshot_chunk(std::string_view bytes);
// Decompresses the chunk into `buffer`. The bytes of the returned chunk point into `buffer`.
[[nodiscard]] base::Result<SnapshotChunk> decode_compressed_snapshot_chunk(std::string_view bytes, std::string& buffer);
[[nodiscard]] base::Result<SnapshotAck> decode_snapshot_ack(std::string_view bytes);
[[nodiscard]] base::Result<SnapshotEnd> decode_snapshot_end(std::string_view bytes);
[[nodiscard]] base::Result<SnapshotDone> decode_snapshot_done(std::string_view bytes);

// Converts a local error to the code that is sent to the peer. An Errc is sent unchanged, and any other error becomes
// `cancelled`.
[[nodiscard]] base::Errc snapshot_errc(boost::system::error_code error);

}  // namespace whitewater::net
