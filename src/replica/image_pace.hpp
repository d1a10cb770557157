// ImagePace: when a member writes a new image of its index, and how fast. While clients write, an image takes about a
// fiftieth of the replica's thread. In a quiet moment it is written at once. Owned by MemberFsm. Pure.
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
    bool flushes = false;  // the store
    std::size_t units = 0;
  };

  explicit ImagePace(base::Instant now) : period_began_(now), next_begin_(now) {}

  [[nodiscard]] Step next_step(base::Instant now, const kv::ImageStatus& status);
  // The store has accepted Step::begins.
  void on_begun(base::Instant now);
  // Until the next step, by what the last one has left.
  [[nodiscard]] base::Duration pause(const kv::ImageStatus& status) const;

 private:
  void note_writes(base::Instant now, std::uint64_t written);
  [[nodiscard]] bool is_due(std::uint64_t backlog, const kv::ImageStatus& status) const;

  base::Instant period_began_;
  std::uint64_t written_ = 0;  // when it began
  bool is_quiet_ = false;
  bool has_begun_in_quiet_ = false;
  base::Instant next_begin_;  // unless it has become quiet
  base::Instant next_flush_;
  bool has_flushed_ = false;  // for this draft
};

}  // namespace whitewater::replica
