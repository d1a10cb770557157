// check_segment(): one step of the scrub through one use of a segment. It verifies the header, and each durable batch's
// checksums, place and link to the next one. Of a free segment it reads only the two blocks that a recovery reads.
// Pure, any thread. What it says of a use that has ended meanwhile means nothing: the slot may hold the next one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "log/recovery.hpp"
#include "log/types.hpp"

namespace whitewater::log {

struct SegmentDamage {
  std::optional<ByteRange> range;  // nothing: the file is to be replaced, and the log can still read what it has open
  std::string sentence;            // what and where, without a full stop
};

struct SegmentCheck {
  std::uint32_t next_offset_bytes = 0;  // behind what was checked, and behind the damage
  bool is_done = false;                 // with this use
  std::uint64_t read_bytes = 0;
  std::optional<SegmentDamage> damage;
};

// `offset_bytes` is zero, or the last step's next offset for the same slot and sequence. A step ends after the first
// damage, or with the batch that uses up the budget.
[[nodiscard]] SegmentCheck check_segment(LogImage& image, std::uint64_t log_id, const SegmentUse& use,
                                         std::uint32_t offset_bytes, std::size_t budget_bytes);

}  // namespace whitewater::log
