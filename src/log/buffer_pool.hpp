// BufferPool provides block-aligned memory for log writes. It reuses a few buffers of equal size, and allocates
// separately if a request is larger or all buffers are in use. It has the same owner and thread as the LogPlanner, and
// holds no file.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

namespace whitewater::log {

struct FreeDeleter {
  void operator()(char* p) const noexcept { std::free(p); }
};
using AlignedBytes = std::unique_ptr<char[], FreeDeleter>;

// Allocates block-aligned memory, with `size_bytes` rounded up to a multiple of the block size. Throws std::bad_alloc.
[[nodiscard]] AlignedBytes allocate_aligned(std::size_t size_bytes);

struct Buffer {
  char* data = nullptr;
  std::size_t size_bytes = 0;
  int slot = -1;       // The buffer's position in the pool, or -1 if it was allocated separately.
  AlignedBytes owned;  // Owns the memory if the buffer was allocated outside the pool.
};

class BufferPool {
 public:
  BufferPool(std::size_t count, std::size_t bytes_each);
  [[nodiscard]] Buffer acquire(std::size_t size_bytes);
  void release(Buffer buffer);

 private:
  std::size_t count_;
  std::size_t bytes_each_;
  AlignedBytes memory_;
  std::vector<int> free_;
};

}  // namespace whitewater::log
