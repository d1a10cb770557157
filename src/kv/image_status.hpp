// ImageStatus describes the saved image of a store's index, for the code that decides when to write a new one. All
// sizes are in scan_units, which estimate the cost of reading records at startup.
#pragma once

#include <cstdint>

namespace whitewater::kv {

struct ImageStatus {
  enum class Draft : std::uint8_t {
    none,
    writing,
    awaits_file,   // The draft is waiting for a write to its file.
    awaits_flush,  // The draft is complete, but is newer than the store's flushed data.
  };

  Draft draft = Draft::none;
  std::uint64_t written = 0;  // The amount that the store has written since it was opened.
  std::uint64_t backlog = 0;  // The amount that a startup would have to read now.
  // The amount that a startup would have to read once the draft has replaced the image.
  std::uint64_t draft_backlog = 0;
  std::uint64_t index_units = 0;  // The approximate number of records that an image would list.
  // True if the store has been written to and compacted since its current image was made. That compaction or the next
  // one may pass the image's revision, which makes the image unusable.
  bool is_compacted_since = false;
};

}  // namespace whitewater::kv
