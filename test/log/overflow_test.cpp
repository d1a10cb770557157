// The segments beyond the log's budget: they come only while they are allowed, and go only when no start would miss them.
#include "catch.hpp"
#include "log/log_rig.hpp"

namespace whitewater::log {
namespace {

constexpr Slot budget_slots = 8;
constexpr std::size_t entry_bytes = 10'000;

class Overflowing {
 public:
  // Appends entries and releases none, until the log is full.
  void fill() {
    for (int i = 0; i < 1000 && !rig.planner().is_full(2 * entry_bytes); ++i) append();
  }
  void append() {
    rig.append_entry(++last, 1, std::string(entry_bytes, 'v'));
    rig.complete_all();
  }
  void append_and_release() {
    rig.release(last);
    rig.complete_all();
    append();
  }
  void overflow_by(std::uint32_t segments) {
    rig.planner().allow_overflow(segments);
    rig.retry_growth();
    fill();
    rig.planner().allow_overflow(0);
  }
  // How many files a start would expect, judging by the files within the budget.
  [[nodiscard]] std::uint32_t counted_slots() {
    std::uint32_t count = 0;
    for (Slot slot = 0; slot < budget_slots; ++slot) count = std::max(count, header_of(slot).slot_count);
    return count;
  }
  [[nodiscard]] SegmentHeader header_of(Slot slot) {
    SegmentHeader header;
    const std::string_view block = std::string_view(rig.disk().bytes(slot)).substr(0, block_bytes);
    return check_segment_header(block, header) == HeaderCheck::valid ? header : SegmentHeader();
  }

  LogRig rig;
  std::uint64_t last = 0;
};

TEST_CASE("S204: the log exceeds its budget only by the overflow that it is allowed") {
  Overflowing log;
  log.fill();
  CHECK(log.rig.planner().slots() == budget_slots);
  log.overflow_by(5);
  CHECK(log.rig.planner().slots() == budget_slots + 5);
  CHECK(log.rig.planner().locate(Index(1)).has_value());
  log.fill();
  CHECK(log.rig.planner().slots() == budget_slots + 5);
  CHECK_FALSE(log.rig.planner().maybe_shrink());
}

TEST_CASE("S205: the log shrinks to its budget once no header counts the other files, whenever it crashes") {
  base::Rng rng(GENERATE(range(1U, 30U)));
  Overflowing log;
  log.overflow_by(static_cast<std::uint32_t>(rng.in_range(1, 6)));
  const std::uint64_t crash_at = rng.in_range(0, 80);
  bool has_shrunk = false;
  for (std::uint64_t step = 0; step < 200 && !has_shrunk; ++step) {
    log.append_and_release();
    if (step == crash_at) {
      log.rig.append_entry(log.last + 1, 1, std::string(entry_bytes, 'v'));
      log.rig.disk().crash_random(rng);
      REQUIRE(log.rig.recover_and_check().empty());
      log.last = log.rig.planner().last_index().value;
    }
    has_shrunk = log.rig.planner().maybe_shrink();
  }
  REQUIRE(has_shrunk);
  CHECK(log.counted_slots() == budget_slots);
  CHECK(log.rig.planner().slots() == budget_slots);
  CHECK_FALSE(log.rig.planner().is_full(entry_bytes));
  log.rig.disk().remove_slots_from(budget_slots);
  log.rig.disk().crash_random(rng);
  CHECK(log.rig.recover_and_check().empty());
  log.overflow_by(2);
  CHECK(log.rig.planner().slots() >= budget_slots + 2);
}

TEST_CASE("S205: a start never misses the file that follows a header with the lower count") {
  Overflowing log;
  log.overflow_by(4);
  for (int i = 0; i < 20; ++i) log.append_and_release();
  log.fill();  // it needs the files beyond its budget once more
  std::map<std::uint64_t, SegmentHeader> by_sequence;
  for (Slot slot = 0; slot < log.rig.disk().slot_count(); ++slot) {
    by_sequence.emplace(log.header_of(slot).sequence, log.header_of(slot));
  }
  CHECK(by_sequence.rbegin()->second.slot >= budget_slots);
  for (const auto& [sequence, header] : by_sequence) {
    if (by_sequence.contains(header.prev_sequence))
      CHECK(by_sequence.at(header.prev_sequence).slot_count > header.slot);
  }
}

}  // namespace
}  // namespace whitewater::log
