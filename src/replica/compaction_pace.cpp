#include "replica/compaction_pace.hpp"

#include <algorithm>
#include <utility>

namespace whitewater::replica {
namespace {

constexpr base::Duration counting_interval = base::milliseconds(200);
constexpr std::uint64_t busy_writes_per_second = 1000;
// These three constants set the speed of a compaction under heavy write load. It erases `erases_per_second_min` records
// per second from RocksDB, plus `erases_per_ten_writes` for every ten client writes. Removing records from the
// in-memory key index is cheaper, and runs `forgotten_per_erase` times as fast.
constexpr std::uint64_t erases_per_second_min = 2'500;
constexpr std::uint64_t erases_per_ten_writes = 14;
constexpr std::uint64_t forgotten_per_erase = 5;
constexpr base::Duration short_pause = base::milliseconds(1);
constexpr base::Duration busy_pause = base::milliseconds(5);
// A compaction step handles a number of records that is proportional to the time since the previous step, so a late
// step does more work. This constant caps that time. Otherwise the first step after a long idle period would be huge.
constexpr base::Duration credit_max = base::milliseconds(50);
constexpr std::uint64_t micros_per_second = 1'000'000;

std::uint64_t micros_of(base::Duration time) { return static_cast<std::uint64_t>(time / base::microseconds(1)); }

}  // namespace

void CompactionPace::on_time(base::Instant now, std::uint64_t written_records) {
  if (now - counted_at_ < counting_interval) return;
  const std::uint64_t before = std::min(std::exchange(counted_records_, written_records), written_records);
  writes_per_second_ = (written_records - before) * micros_per_second / micros_of(now - counted_at_);
  counted_at_ = now;
}

CompactionPace::Step CompactionPace::next_step(base::Instant now, bool is_urgent, bool is_erasing) {
  const base::Duration credit = std::clamp(now - std::exchange(stepped_at_, now), busy_pause, credit_max);
  if (is_urgent || writes_per_second_ < busy_writes_per_second) return {step_records_max, short_pause};
  const std::uint64_t erases_per_second = erases_per_second_min + writes_per_second_ * erases_per_ten_writes / 10;
  const std::uint64_t per_second = erases_per_second * (is_erasing ? 1 : forgotten_per_erase);
  const std::uint64_t records = per_second * micros_of(credit) / micros_per_second;
  return records < step_records_max ? Step{records, busy_pause} : Step{step_records_max, short_pause};
}

}  // namespace whitewater::replica
