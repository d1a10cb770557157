// BlockReader reads one segment of a LogImage, mostly in order, and reads ahead in large chunks. If reading a chunk
// fails, it reads only the requested blocks, so that one unreadable block does not hide its neighbours. It does no I/O
// of its own and runs on its owner's thread. Nothing else may read the image while a BlockReader is in use.
#pragma once

#include <cstdint>
#include <string_view>

#include "log/recovery.hpp"

namespace whitewater::log {

class BlockReader {
 public:
  // The reader never reads ahead past the offset `ahead_end_bytes`.
  BlockReader(LogImage& image, Slot slot, std::uint32_t ahead_end_bytes)
      : image_(image), slot_(slot), ahead_end_(ahead_end_bytes) {}

  // Returns a range of blocks, which must be block-aligned and inside the segment. The view is valid until the next
  // call. It is empty if the device cannot read the entire range.
  [[nodiscard]] std::string_view view(std::uint32_t offset_bytes, std::uint32_t size_bytes);
  [[nodiscard]] std::uint64_t read_bytes() const { return read_bytes_; }

 private:
  [[nodiscard]] bool fill(std::uint32_t offset_bytes, std::uint32_t size_bytes);

  LogImage& image_;
  Slot slot_;
  std::uint32_t ahead_end_;
  std::uint32_t failed_end_ = 0;  // The end offset of the last read-ahead that failed.
  std::uint32_t start_ = 0;
  std::string_view bytes_;
  std::uint64_t read_bytes_ = 0;
};

}  // namespace whitewater::log
