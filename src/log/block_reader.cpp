#include "log/block_reader.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "log/format.hpp"

namespace whitewater::log {

std::string_view BlockReader::view(std::uint32_t offset_bytes, std::uint32_t size_bytes) {
  WW_ASSERT(size_bytes > 0 && size_bytes % block_bytes == 0);
  WW_ASSERT(std::uint64_t{offset_bytes} + size_bytes <= image_.segment_bytes());
  const std::uint32_t end = offset_bytes + size_bytes;
  if (offset_bytes >= start_ && end <= start_ + bytes_.size()) return bytes_.substr(offset_bytes - start_, size_bytes);
  const std::uint32_t piece_end = std::min(ahead_end_, offset_bytes + static_cast<std::uint32_t>(recovery_read_bytes));
  if (piece_end > end && offset_bytes >= failed_end_) {
    if (fill(offset_bytes, piece_end - offset_bytes)) return bytes_.substr(0, size_bytes);
    failed_end_ = piece_end;
  }
  return fill(offset_bytes, size_bytes) ? bytes_ : std::string_view();
}

bool BlockReader::fill(std::uint32_t offset_bytes, std::uint32_t size_bytes) {
  const auto read = image_.read(slot_, offset_bytes, size_bytes);
  read_bytes_ += size_bytes;
  start_ = offset_bytes;
  bytes_ = read && read->size() == size_bytes ? *read : std::string_view();
  return !bytes_.empty();
}

}  // namespace whitewater::log
