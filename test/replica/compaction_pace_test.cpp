#include "replica/compaction_pace.hpp"

#include "catch.hpp"

namespace whitewater::replica {
namespace {

// Handled in the third second under this load, when each pause takes `lateness` longer.
std::uint64_t paced_records(std::uint64_t writes_per_second, bool is_urgent, bool is_erasing = true,
                            base::Duration lateness = {}) {
  const base::Instant start;
  CompactionPace pace(start);
  std::uint64_t records = 0;
  for (base::Instant now = start; now < start + base::seconds(3);) {
    pace.on_time(now, writes_per_second * static_cast<std::uint64_t>((now - start) / base::milliseconds(1)) / 1000);
    const CompactionPace::Step step = pace.next_step(now, is_urgent, is_erasing);
    REQUIRE(step.records <= CompactionPace::step_records_max);
    if (now >= start + base::seconds(2)) records += step.records;
    now = now + step.pause + lateness;
  }
  return records;
}

TEST_CASE("0019: under load a compaction is spread out, and stays ahead of the writes") {
  for (const std::uint64_t writes : {2'000U, 10'000U, 40'000U}) {
    for (const base::Duration lateness : {base::milliseconds(0), base::milliseconds(10)}) {
      const std::uint64_t forgotten = paced_records(writes, false, false, lateness);
      const std::uint64_t erased = paced_records(writes, false, true, lateness);
      CHECK(forgotten * erased / (forgotten + erased) > writes * 11 / 10);  // each record takes the time of both
      CHECK(erased < writes * 3 / 2 + 3'000);
    }
  }
}

TEST_CASE("0019: a compaction goes at full speed on a quiet member, and when it is urgent") {
  CHECK(paced_records(100, false) > 1'000'000);
  CHECK(paced_records(10'000, true) > 1'000'000);
}

TEST_CASE("0019: the count of the writes may begin anew") {
  const base::Instant start;
  CompactionPace pace(start);
  pace.on_time(start + base::seconds(1), 2'000);
  CHECK(pace.next_step(start + base::seconds(1), false, true).pause > base::milliseconds(1));
  pace.on_time(start + base::seconds(2), 5);
  CHECK(pace.next_step(start + base::seconds(2), false, true).pause == base::milliseconds(1));
}

}  // namespace
}  // namespace whitewater::replica
