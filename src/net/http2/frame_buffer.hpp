// FrameBuffer tracks the 16 KiB buffer in which nghttp2 serializes a session's outgoing frames, so that its pages can
// be returned to the operating system. The buffer is the largest part of an idle connection's memory, and most
// connections send only short frames. After a release, only the pages that later frames touch are resident again. If
// nghttp2 allocates no such buffer, the class does nothing. An Http2Connection owns it and uses it on the connection's
// thread.
#pragma once

#include <nghttp2/nghttp2.h>

#include <cstddef>
#include <cstdint>

namespace whitewater::net {

class FrameBuffer {
 public:
  // Returns the allocator to pass to the nghttp2 session. The session must not outlive this object.
  [[nodiscard]] nghttp2_mem allocator();
  // Call this with each outgoing frame that nghttp2_session_mem_send() returns. It records how far the frame extends
  // into nghttp2's send buffer, and so which pages of that buffer are resident.
  void on_frame(const std::uint8_t* frame, std::size_t size);
  // Returns the buffer's pages to the operating system. Call it only after nghttp2_session_mem_send() has returned no
  // data, because only then does the buffer hold no frame.
  void release();
  // Returns how many bytes of the buffer are resident in memory, not counting its first page.
  [[nodiscard]] std::size_t resident_bytes() const;

 private:
  void on_allocated(void* block, std::size_t size);
  void on_freed(const void* block);

  std::uint8_t* block_ = nullptr;
  std::size_t block_bytes_ = 0;
  // True once an outgoing frame has been seen inside `block_`. That proves that `block_` really is nghttp2's send
  // buffer. Its pages must not be discarded without this proof.
  bool is_confirmed_ = false;
  // The length of the part of `block_` that frames have used since the last release().
  std::size_t used_bytes_ = 0;
};

}  // namespace whitewater::net
