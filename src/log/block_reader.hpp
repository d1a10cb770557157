// BlockReader: reads one segment of a LogImage mostly in order, in large pieces. Where a piece fails it reads only what
// is asked for, so that an unreadable block does not hide its neighbours. Pure; on its owner's thread. Nothing else may
// read the image while it is in use.
#pragma once

#include <cstdint>
#include <string_view>

#include "log/recovery.hpp"

namespace whitewater::log {

class BlockReader {
 public:
  // It reads ahead no further than `ahead_end_bytes`.
  BlockReader(LogImage& image, Slot slot, std::uint32_t ahead_end_bytes)
      : image_(image), slot_(slot), ahead_end_(ahead_end_bytes) {}

  // Whole blocks inside the segment, valid until the next call. Empty if the device cannot read them all.
  [[nodiscard]] std::string_view view(std::uint32_t offset_bytes, std::uint32_t size_bytes);
  [[nodiscard]] std::uint64_t read_bytes() const { return read_bytes_; }

 private:
  [[nodiscard]] bool fill(std::uint32_t offset_bytes, std::uint32_t size_bytes);

  LogImage& image_;
  Slot slot_;
  std::uint32_t ahead_end_;
  std::uint32_t failed_end_ = 0;  // of the last piece that failed
  std::uint32_t start_ = 0;
  std::string_view bytes_;
  std::uint64_t read_bytes_ = 0;
};

}  // namespace whitewater::log
