// ImageStatus describes the saved image of a store's index, for the code that decides when to write a new one. All
// sizes are in scan_units, which estimate the cost of reading records at startup.
#pragma once

#include <cstdint>

namespace whitewater::kv {

struct ImageStatus {
  enum class Draft : std::uint8_t {
    none,
    writing,
    awaits_file,   // The new copy of the key index is waiting for a write to its file.
    awaits_flush,  // The new copy of the key index is complete, but is newer than the store's flushed data.
  };

  Draft draft = Draft::none;
  // How much the store has written since it was opened. Each record counts as one unit, plus one for every 2 KiB of
  // data (see scan_units()).
  std::uint64_t written = 0;
  // The records that a restart would now have to read to rebuild the key index, as measured by scan_units().
  std::uint64_t backlog = 0;
  // The value that `backlog` would have if the copy of the key index that is being saved were already complete.
  std::uint64_t draft_backlog = 0;
  // The size of a saved copy of the key index, estimated as one unit for each record that the index lists.
  std::uint64_t index_units = 0;
  // True if the store has been written to and compacted since the key index was last saved. A new copy is then needed
  // soon, because a saved index is unusable once the store is compacted beyond the revision at which it was saved.
  bool is_compacted_since = false;
};

}  // namespace whitewater::kv
