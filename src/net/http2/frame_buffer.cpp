#include "net/http2/frame_buffer.hpp"

#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <memory>

namespace whitewater::net {
namespace {

constexpr std::size_t frame_buffer_bytes_min = 16UL << 10;

std::size_t page_bytes() {
  static const auto bytes = static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
  return bytes;
}

}  // namespace

nghttp2_mem FrameBuffer::allocator() {
  const auto allocate = [](std::size_t size, void* user) {
    void* block = std::malloc(size);
    static_cast<FrameBuffer*>(user)->on_allocated(block, size);
    return block;
  };
  const auto free = [](void* block, void* user) {
    static_cast<FrameBuffer*>(user)->on_freed(block);
    std::free(block);
  };
  const auto allocate_zeroed = [](std::size_t count, std::size_t size, void*) { return std::calloc(count, size); };
  const auto reallocate = [](void* old, std::size_t size, void* user) {
    static_cast<FrameBuffer*>(user)->on_freed(old);
    void* block = std::realloc(old, size);
    static_cast<FrameBuffer*>(user)->on_allocated(block, size);
    return block;
  };
  return {this, allocate, free, allocate_zeroed, reallocate};
}

// Assumes that nghttp2's first large allocation is its buffer for outgoing frames. malloc may return pages that are
// already resident, so `used_bytes_` starts at the full size.
void FrameBuffer::on_allocated(void* block, std::size_t size) {
  if (size < frame_buffer_bytes_min || block_ != nullptr || block == nullptr) return;
  block_ = static_cast<std::uint8_t*>(block);
  used_bytes_ = block_bytes_ = size;
}

void FrameBuffer::on_freed(const void* block) {
  if (block == block_) *this = FrameBuffer();
}

void FrameBuffer::on_frame(const std::uint8_t* frame, std::size_t size) {
  const auto offset = reinterpret_cast<std::uintptr_t>(frame) - reinterpret_cast<std::uintptr_t>(block_);
  if (block_ == nullptr || offset >= block_bytes_) return;
  is_confirmed_ = true;
  used_bytes_ = std::max(used_bytes_, offset + size);
}

void FrameBuffer::release() {
  if (!is_confirmed_ || resident_bytes() == 0) return;
  void* first_page = block_;
  std::size_t bytes = block_bytes_;
  if (std::align(page_bytes(), page_bytes(), first_page, bytes) == nullptr) return;
  if (::madvise(first_page, bytes / page_bytes() * page_bytes(), MADV_DONTNEED) == 0) used_bytes_ = 0;
}

std::size_t FrameBuffer::resident_bytes() const { return used_bytes_ / page_bytes() * page_bytes(); }

}  // namespace whitewater::net
