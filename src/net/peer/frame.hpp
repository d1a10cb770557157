// A frame is the unit of the peer protocol (docs/internals/wire-protocol.md). It starts with a fixed little-endian
// header of 20 bytes, with these offsets and fields:
//   0 magic  ab 57 57 52   4 type u8   5 flags u8   6 reserved u16 = 0   8 payload length u32
//   12 CRC-32C of the payload   16 CRC-32C of header bytes 0..15
// The payload follows the header. The decoder verifies the header's checksum before it trusts the length, and checks
// the length against a limit before it allocates memory. This code does no I/O, and does not interpret payloads (see
// handshake.hpp and message_codec.hpp).
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/bytes.hpp"
#include "base/error.hpp"
#include "core/messages.hpp"
#include "net/sniff.hpp"

namespace whitewater::net {

inline constexpr std::size_t frame_header_bytes = 20;
// The maximum payload of a frame. It fits the largest Raft message, including the headers of its entries, and the other
// messages that are coalesced into the same frame.
inline constexpr std::size_t frame_payload_bytes_max = core::entry_payload_bytes_max + (1UL << 20);
// The maximum payload of a frame until the handshake has finished. It limits the memory that an unidentified peer can
// make this member allocate.
inline constexpr std::size_t handshake_payload_bytes_max = 4096;
// The maximum payload of a discovery request or response. It fits a list of `configuration_members_max` member names
// with their attributes.
inline constexpr std::size_t bootstrap_payload_bytes_max = 256UL << 10;

enum class FrameType : std::uint8_t {
  // The dialler's handshake request. It is always the first frame of a connection.
  hello = 1,
  // The acceptor's response when it accepts the handshake.
  hello_reply = 2,
  // The acceptor's response when it refuses the handshake. It contains the reason, and the connection then closes.
  refused = 3,
  // One or more Raft messages (core::Message).
  messages = 4,
  // A discovery request or its response. This layer does not interpret the payload.
  bootstrap = 5,
  // A keep-alive with 8 opaque bytes. The receiver responds with a `pong` that contains the same bytes.
  ping = 6,
  pong = 7,
  // The next six types are used only on a snapshot connection (snapshot_message.hpp).
  snapshot_offer = 8,        // The dialler offers a snapshot.
  snapshot_offer_reply = 9,  // The acceptor accepts or refuses the offer.
  snapshot_chunk = 10,       // The dialler sends a chunk of the snapshot.
  snapshot_ack = 11,         // The acceptor acknowledges chunks.
  snapshot_end = 12,         // The dialler has sent the last chunk.
  snapshot_done = 13,        // The acceptor reports the outcome, and then closes the connection.
  // A request for data to repair a damaged log or store, or its response. It uses the same kind of connection as
  // `bootstrap` frames (Channel::discovery). A connection can carry any number of requests, each followed by its
  // response.
  repair = 14,
  // A compressed chunk of a snapshot. The dialler of a snapshot connection may send it instead of `snapshot_chunk`.
  snapshot_compressed_chunk = 15,
};

struct FrameHeader {
  FrameType type = FrameType::hello;
  // No flags are defined. Senders write 0, and receivers ignore the field.
  std::uint8_t flags = 0;
  std::uint32_t payload_bytes = 0;
  std::uint32_t payload_crc = 0;
};

[[nodiscard]] std::string encode_header(const FrameHeader& header);
// Decodes a frame header from `bytes`, which must be at least `frame_header_bytes` long. Fails with malformed, with
// checksum_mismatch, or with limit_exceeded if the payload length exceeds `payload_bytes_max`.
[[nodiscard]] base::Result<FrameHeader> decode_header(std::string_view bytes, std::size_t payload_bytes_max);
// Returns a complete frame, header and payload, as one string. It copies the payload, so it is meant for small frames.
[[nodiscard]] std::string encode_frame(FrameType type, std::string_view payload);

// A frame that FrameDecoder has decoded. For a large frame, `owner` keeps the payload alive. For a small frame, `owner`
// is null and `payload` points into the decoder's buffer, so it is valid only until the next call on the decoder.
struct Frame {
  FrameType type = FrameType::hello;
  std::string_view payload;
  std::shared_ptr<const void> owner;
};

// FrameDecoder splits a byte stream into frames. The caller reads into the buffer that prepare() returns, reports the
// byte count with commit(), and then calls next() until it returns no frame. A frame that does not fit the receive
// buffer is read directly into its own allocation, so that its entries are never copied. The first error is permanent,
// because the format offers no way to resynchronize.
class FrameDecoder {
 public:
  static constexpr std::size_t buffer_bytes_default = 64UL << 10;
  static_assert(head_bytes_max < buffer_bytes_default);
  explicit FrameDecoder(std::size_t payload_bytes_max, std::size_t buffer_bytes = buffer_bytes_default);

  // Changes the limit on a frame's payload. It is used to raise the limit after the handshake has succeeded.
  void set_payload_bytes_max(std::size_t payload_bytes_max) { payload_bytes_max_ = payload_bytes_max; }
  // Returns the buffer into which the caller reads the next bytes of the stream; it is never empty. The call
  // invalidates the payload of any earlier frame that has no `owner`.
  [[nodiscard]] std::span<char> prepare();
  void commit(std::size_t size_bytes);
  // Adds bytes that were already read from the stream during protocol detection. They must fit into the free part of
  // the receive buffer.
  void feed(std::string_view bytes);
  // Returns the next frame, or nullopt if more bytes are needed. Fails with malformed, checksum_mismatch or
  // limit_exceeded.
  [[nodiscard]] base::Result<std::optional<Frame>> next();
  // Returns true if no partial frame is buffered, so that the stream may end cleanly here.
  [[nodiscard]] bool is_at_boundary() const { return begin_ == end_ && large_ == nullptr; }

 private:
  [[nodiscard]] base::Result<std::optional<Frame>> next_small();
  [[nodiscard]] base::Result<std::optional<Frame>> next_large();
  void start_large(const FrameHeader& header);
  void compact();

  std::size_t payload_bytes_max_;
  std::size_t buffer_bytes_;
  std::unique_ptr<char[]> buffer_;
  std::size_t begin_ = 0;  // The unread bytes of `buffer_` are the range [begin_, end_).
  std::size_t end_ = 0;
  // The separate allocation for the large payload that is being received, or null if there is none.
  std::shared_ptr<char[]> large_;
  FrameHeader large_header_;
  std::size_t large_received_ = 0;
  std::optional<base::Errc> failure_;
};

// A pong with this payload means that the acceptor is about to close the connection, and asks the dialler to open a new
// one.
inline constexpr std::string_view pong_renew = "renew";

}  // namespace whitewater::net
