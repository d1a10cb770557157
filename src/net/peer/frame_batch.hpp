// FrameBatch assembles the data for one vectored write to a peer. It collects Raft messages and small frames, coalesces
// consecutive messages into one frame, and computes the checksums. Payloads of at least `gather_bytes_min` bytes are
// referenced instead of copied. Smaller payloads are copied, which is cheaper than giving each its own buffer. The
// object does no I/O, and is reused for each write.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "net/peer/frame.hpp"
#include "net/peer/message_codec.hpp"

namespace whitewater::net {

inline constexpr std::size_t gather_bytes_min = 8UL << 10;
// Once a frame of coalesced messages has reached this size, the next message starts a new frame.
inline constexpr std::size_t coalesced_frame_bytes = 256UL << 10;

class FrameBatch final : private MessageSink {
 public:
  void add_message(const core::Message& message);
  void add_frame(FrameType type, std::string_view payload);
  // Finishes the current frame and prepares buffers() for writing. The buffers stay valid until the batch is modified.
  void seal();
  void clear();

  [[nodiscard]] const std::vector<std::string_view>& buffers() const { return buffers_; }
  [[nodiscard]] std::size_t size_bytes() const { return size_bytes_; }
  [[nodiscard]] bool empty() const { return size_bytes_ == 0; }

 private:
  // One piece of the output: either a range of bytes in `inline_`, or a reference to a large payload.
  struct Piece {
    std::size_t offset = 0;
    std::size_t size_bytes = 0;
    base::SharedBytes payload;
    bool is_reference = false;
  };
  std::string& inline_bytes() override { return inline_; }
  void payload(const base::SharedBytes& bytes) override;
  void open_frame(FrameType type);
  void close_frame();
  void close_piece();

  std::string inline_;
  std::vector<Piece> pieces_;
  std::vector<std::string_view> buffers_;
  std::size_t piece_begin_ = 0;
  // The total size of all finished frames, including their headers.
  std::size_t size_bytes_ = 0;
  bool is_frame_open_ = false;
  FrameType frame_type_ = FrameType::messages;
  // The offset of the current frame's header in `inline_`.
  std::size_t frame_begin_ = 0;
  // The index in `pieces_` of the current frame's first piece.
  std::size_t frame_first_piece_ = 0;
  std::size_t frame_payload_bytes_ = 0;
};

}  // namespace whitewater::net
