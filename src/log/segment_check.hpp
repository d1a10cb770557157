// check_segment() performs one step of the scrub (the background integrity check) on one segment. It verifies the
// segment header, and each durable batch's checksums, location and link to the next batch. In a free segment file it
// reads only the two blocks that recovery reads.
//
// It reads only through LogImage and may run on any thread. Its result is meaningless if the segment was released in
// the meantime, because the file may already hold a newer segment.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "log/recovery.hpp"
#include "log/types.hpp"

namespace whitewater::log {

struct SegmentDamage {
  // The damaged byte range of the segment file. It is nullopt if the file must be recreated although no data is lost,
  // for example because it was deleted while the log still has it open.
  std::optional<ByteRange> range;
  std::string sentence;  // A description of the damage and its location, without a full stop.
};

struct SegmentCheck {
  // The offset in the segment file at which the next call of check_segment() must continue. It lies after any damage
  // that this call found.
  std::uint32_t next_offset_bytes = 0;
  bool is_done = false;  // Whether the check of this segment is complete.
  std::uint64_t read_bytes = 0;
  std::optional<SegmentDamage> damage;
};

// Checks the next part of a segment. `offset_bytes` is zero for the first step, and otherwise the previous step's
// next_offset_bytes for the same slot and sequence number. A step stops after the first damage, or after the batch that
// exhausts `budget_bytes`.
[[nodiscard]] SegmentCheck check_segment(LogImage& image, std::uint64_t log_id, const SegmentUse& use,
                                         std::uint32_t offset_bytes, std::size_t budget_bytes);

}  // namespace whitewater::log
