// The index image is a saved copy of the key index as of one point in the store's history. It lists every key in order,
// with the ids of its records. At startup, the store builds the index from the image and reads only the newer records.
// docs/internals/index-image.md describes the byte layout, and the conditions under which a store may use an image.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "kv/record.hpp"

namespace whitewater::kv {

inline constexpr std::string_view image_magic = "WWIX";
inline constexpr std::uint64_t image_version = 1;

// A block consists of a u32 length, a u32 checksum and the payload. The checksum is the CRC-32C of this payload and all
// earlier ones. The payload contains only complete items.
inline constexpr std::size_t image_block_head_bytes = 8;
// The target size of a block. A block ends with the first item that makes it reach this size.
inline constexpr std::size_t image_block_bytes = 256UL << 10;
inline constexpr std::size_t image_block_bytes_max = image_block_bytes + key_bytes_max + 64;

enum class ImageItem : std::uint8_t { head = 1, key, record, table_record, kept_tombstones, end };

struct ImagePoint {
  Revision revision = 0;
  std::uint32_t lease_changes = 0;  // The number of lease changes within `revision`, as in StoreMeta.
  Revision compaction_finished = -1;

  // An ImagePoint is the position in the store's history at which the key index was saved. This function returns the
  // highest record id that the saved index covers.
  [[nodiscard]] RecordId last() const { return {revision, record_sub_lease - 1 + lease_changes}; }
};

// Estimates the cost of reading records at startup. Each record costs one unit, and every `bytes_per_unit` bytes cost
// another.
[[nodiscard]] constexpr std::uint64_t scan_units(std::uint64_t records, std::uint64_t bytes) {
  constexpr std::uint64_t bytes_per_unit = 2048;
  return records + bytes / bytes_per_unit;
}

}  // namespace whitewater::kv
