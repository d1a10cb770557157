// What a store says of the image of its index, for whoever decides when to write a new one. Sizes are in scan_units.
#pragma once

#include <cstdint>

namespace whitewater::kv {

struct ImageStatus {
  enum class Draft : std::uint8_t {
    none,
    writing,
    awaits_file,   // the disk is busy with it
    awaits_flush,  // it is whole, and newer than what the store has on disk
  };

  Draft draft = Draft::none;
  std::uint64_t written = 0;        // by this run of the store
  std::uint64_t backlog = 0;        // what a start would read now
  std::uint64_t draft_backlog = 0;  // the same once the draft is the image
  std::uint64_t index_units = 0;    // about the records that an image names
  bool is_compacted_since = false;  // there is an image, and the next compaction may overtake it, or one has
};

}  // namespace whitewater::kv
