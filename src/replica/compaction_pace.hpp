// CompactionPace decides how fast a member removes the records that a compaction has made obsolete. All members do this
// work at the same time, so running it at full speed would slow down the whole cluster. Under load, records are
// therefore removed only slightly faster than they are written. MemberFsm owns this object, and it does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/time.hpp"

namespace whitewater::replica {

class CompactionPace {
 public:
  static constexpr std::size_t step_records_max = 2000;
  struct Step {
    std::size_t records;
    base::Duration pause;  // How long to wait after this step before the next one.
  };

  explicit CompactionPace(base::Instant now) : counted_at_(now), stepped_at_(now) {}

  // Updates the measured write rate. `written_records` is a running total, which restarts when the store is replaced.
  void on_time(base::Instant now, std::uint64_t written_records);
  // Returns how many compacted records to process now, and how long to wait afterwards. `is_urgent` means that a client
  // waits for the compaction to finish, or that space is short. A compaction first drops the records from the in-memory
  // key index and then deletes them from disk. `is_erasing` is true in that second phase.
  [[nodiscard]] Step next_step(base::Instant now, bool is_urgent, bool is_erasing);

 private:
  base::Instant counted_at_;
  std::uint64_t counted_records_ = 0;
  std::uint64_t writes_per_second_ = 0;
  base::Instant stepped_at_;
};

}  // namespace whitewater::replica
