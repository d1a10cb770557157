// The image of the index: every key with the names of its records, in key order, as of one point in the store's history. A
// start builds the index from it, and reads only the newer records. docs/internals/index-image.md has the bytes, and the
// rules by which an image fits a store.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "kv/record.hpp"

namespace whitewater::kv {

inline constexpr std::string_view image_magic = "WWIX";
inline constexpr std::uint64_t image_version = 1;

// A block is u32 length, u32 CRC-32C of this payload and of all before it, and the payload: whole items.
inline constexpr std::size_t image_block_head_bytes = 8;
inline constexpr std::size_t image_block_bytes = 256UL << 10;  // a block ends with the item that reaches this
inline constexpr std::size_t image_block_bytes_max = image_block_bytes + key_bytes_max + 64;

enum class ImageItem : std::uint8_t { head = 1, key, record, table_record, kept_tombstones, end };

struct ImagePoint {
  Revision revision = 0;
  std::uint32_t lease_changes = 0;  // as in StoreMeta
  Revision compaction_finished = -1;

  // The image covers the records up to this name.
  [[nodiscard]] RecordId last() const { return {revision, record_sub_lease - 1 + lease_changes}; }
};

// What it costs to read records at a start: one unit for each, and one for every so many bytes.
[[nodiscard]] constexpr std::uint64_t scan_units(std::uint64_t records, std::uint64_t bytes) {
  constexpr std::uint64_t bytes_per_unit = 2048;
  return records + bytes / bytes_per_unit;
}

}  // namespace whitewater::kv
