// When a snapshot is hurried, and how far the log may grow for it.
#include "replica/snapshot_pace.hpp"

#include "catch.hpp"
#include "replica/member_fsm.hpp"

namespace whitewater::replica {
namespace {

constexpr std::uint64_t gib = 1UL << 30;

bool is_late(std::uint64_t sent_gib, std::uint64_t logged_gib) {
  return is_snapshot_late({.sent_bytes = sent_gib * gib,
                           .total_bytes = 30 * gib,
                           .logged_bytes = logged_gib * gib,
                           .log_budget_bytes = 8 * gib});
}

std::uint64_t overflow_gib(std::uint64_t store_gib, std::uint64_t log_gib, std::uint64_t free_gib) {
  return log_overflow_bytes({.log_bytes = log_gib * gib,
                             .log_budget_bytes = 4 * gib,
                             .store_bytes = store_gib * gib,
                             .volume_free_bytes = free_gib * gib,
                             .volume_total_bytes = 100 * gib}) /
         gib;
}

TEST_CASE("S203: a snapshot keeps its rate while it is ahead of the log, and is hurried otherwise") {
  CHECK_FALSE(is_late(0, 0));
  CHECK(is_late(9, 1));
  CHECK_FALSE(is_late(11, 1));
  CHECK(is_late(19, 2));
  CHECK_FALSE(is_late(21, 2));
  CHECK(is_late(40, 3));  // the snapshot is larger than its estimate
}

TEST_CASE("S204: the log's overflow leaves a quarter of the volume free, and is no larger than the store") {
  CHECK(overflow_gib(30, 4, 80) == 30);
  CHECK(overflow_gib(30, 4, 35) == 10);
  CHECK(overflow_gib(30, 14, 25) == 10);  // what the log has taken of it does not shrink it
  CHECK(overflow_gib(30, 14, 20) == 5);   // what others have taken does
  CHECK(overflow_gib(30, 4, 10) == 0);
}

TEST_CASE("S204: the overflow keeps entries for a member that answers, and none for one that is away") {
  const auto pressure = [](std::uint32_t used, std::uint32_t overflow) {
    return pressure_of({.segments = 128,
                        .segments_free = 128 - used,
                        .segments_max = 128,
                        .segments_budget = 64,
                        .segments_overflow = overflow});
  };
  CHECK(pressure(31, 64) == LogPressure::low);
  CHECK(pressure(32, 64) == LogPressure::high);
  CHECK(pressure(95, 64) == LogPressure::high);
  CHECK(pressure(96, 64) == LogPressure::critical);
  CHECK(pressure(48, 0) == LogPressure::critical);
}

}  // namespace
}  // namespace whitewater::replica
