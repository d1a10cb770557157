// CompactionPace: how fast a member removes the records that a compaction has made obsolete. All members begin at the same
// moment, so no majority is free for the writes. Under load the removal is therefore spread out: faster than records are
// written, and not much more. Owned by MemberFsm. Pure.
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
    base::Duration pause;  // after it
  };

  explicit CompactionPace(base::Instant now) : counted_at_(now), stepped_at_(now) {}

  // `written_records` counts up, and begins anew with another store.
  void on_time(base::Instant now, std::uint64_t written_records);
  // `is_urgent`: a client waits for the end, or space is short. `is_erasing`: the backend's part has begun.
  [[nodiscard]] Step next_step(base::Instant now, bool is_urgent, bool is_erasing);

 private:
  base::Instant counted_at_;
  std::uint64_t counted_records_ = 0;
  std::uint64_t writes_per_second_ = 0;
  base::Instant stepped_at_;
};

}  // namespace whitewater::replica
