// FrameBuffer: the 16 KiB in which nghttp2 packs the frames of one session. That is the largest part of an idle connection,
// and most connections send only short frames. So its pages go back to the system, and are resident only as far as frames
// have used them since. If nghttp2 has no such buffer, nothing happens. Owned by an Http2Connection; its thread.
#pragma once

#include <nghttp2/nghttp2.h>

#include <cstddef>
#include <cstdint>

namespace whitewater::net {

class FrameBuffer {
 public:
  // For the session, which must not outlive this object.
  [[nodiscard]] nghttp2_mem allocator();
  // What nghttp2_session_mem_send() has returned.
  void on_frame(const std::uint8_t* frame, std::size_t size);
  // Only after nghttp2_session_mem_send() has returned nothing: then the buffer holds no frame.
  void release();
  // Beyond its first page.
  [[nodiscard]] std::size_t resident_bytes() const;

 private:
  void on_allocated(void* block, std::size_t size);
  void on_freed(const void* block);

  std::uint8_t* block_ = nullptr;
  std::size_t block_bytes_ = 0;
  bool is_confirmed_ = false;   // a frame came from the block
  std::size_t used_bytes_ = 0;  // since the last release
};

}  // namespace whitewater::net
