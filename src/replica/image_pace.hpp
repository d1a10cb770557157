// ImagePace decides when and how fast a member writes a new image of its key index, which is an on-disk copy that
// speeds up a restart. While clients are writing, the image uses about 2 % of the replica's thread. When the store is
// quiet, the image is written at full speed. MemberFsm owns this object, and it does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/time.hpp"
#include "kv/image_status.hpp"

namespace whitewater::replica {

class ImagePace {
 public:
  struct Step {
    bool begins = false;
    bool flushes = false;  // True if the store should be flushed in this step.
    std::size_t units = 0;
  };

  explicit ImagePace(base::Instant now) : period_began_(now), next_begin_(now) {}

  [[nodiscard]] Step next_step(base::Instant now, const kv::ImageStatus& status);
  // Reports that the store has started to save its key index to disk, as Step::begins requested.
  void on_begun(base::Instant now);
  // Returns how long to wait before calling next_step() again. `status` is the current progress of saving the key index
  // to disk.
  [[nodiscard]] base::Duration pause(const kv::ImageStatus& status) const;

 private:
  void note_writes(base::Instant now, std::uint64_t written);
  [[nodiscard]] bool is_due(std::uint64_t backlog, const kv::ImageStatus& status) const;

  base::Instant period_began_;
  std::uint64_t written_ = 0;  // The store's write counter at the start of the current measuring period.
  bool is_quiet_ = false;
  bool has_begun_in_quiet_ = false;
  // While the store is busy, the key index is not saved to disk again before this time.
  base::Instant next_begin_;
  base::Instant next_flush_;
  // True once a flush of the store has been requested for the newly saved key index. The saved index becomes usable
  // only when the records that it lists are on disk.
  bool has_flushed_ = false;
};

}  // namespace whitewater::replica
