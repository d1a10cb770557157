// The pure side of damage: what batches restate, the seal, damaged segments of a running log, the scrub's check, and
// recovery without spare files.
#include "catch.hpp"
#include "log/earlier_version.hpp"
#include "log/log_rig.hpp"
#include "log/segment_check.hpp"
#include "log/spare_damage.hpp"

using namespace whitewater;
using namespace whitewater::log;

namespace {

constexpr ByteRange blocks(std::uint32_t first, std::uint32_t count) {
  return {first * block_bytes, (first + count) * block_bytes};
}

PlannerLimits at_most(std::uint32_t segments) {
  auto limits = LogRig::small_limits();
  limits.segments_max = segments;
  return limits;
}

std::vector<ByteRange> scrub(LogRig& rig, std::size_t budget_bytes) {
  std::vector<ByteRange> found;
  for (const SegmentUse& use : rig.planner().uses()) {
    for (SegmentCheck check; !check.is_done;) {
      const std::uint32_t offset = check.next_offset_bytes;
      check = check_segment(rig.disk(), rig_log_id, use, offset, budget_bytes);
      REQUIRE(check.next_offset_bytes > offset);
      if (check.damage) found.push_back(check.damage->range.value());
    }
  }
  return found;
}

SpareRecovery recover_without(LogRig& rig, const std::vector<Slot>& lost) {
  for (const Slot slot : lost) rig.disk().make_unreadable(slot, 0, rig.disk().segment_bytes());
  return recover_without_spares(rig.disk(), {rig_node, ClusterId(0), Index(0), 0}, lost);
}
bool opens(const SpareRecovery& found) { return std::holds_alternative<RecoveredLog>(found.result); }

}  // namespace

TEST_CASE("every batch begins with the vote and the position before it") {
  LogRig rig;
  rig.append_vote(2, 7);
  fill_blocks(rig, 1, 3, 2);
  rig.append({0, core::HardState{Term(3), NodeId(8)}, {make_entry(2, 3)}, {}});
  base::ByteReader reader(std::string_view(rig.disk().pending().front().bytes).substr(sizeof(BatchHeader)));
  CHECK(read_record(reader, nullptr).value() == Record(core::HardState{Term(2), NodeId(7)}));
  CHECK(read_record(reader, nullptr).value() == Record(TruncateRecord{Index(4), Term(2)}));
  CHECK(read_record(reader, nullptr).value() == Record(core::HardState{Term(3), NodeId(8)}));
}

TEST_CASE("the largest entry of the previous version fits, also behind a vote and a truncation") {
  LogRig rig;
  const std::size_t largest = (64U << 10) - 2 * block_bytes - 96 - 40 - 2 * 24;
  CHECK(rig.planner().entry_payload_bytes_max() == largest);
  fill_blocks(rig, 1, 2);
  rig.append({0, core::HardState{Term(2), NodeId(8)}, {make_entry(2, 2, std::string(largest, 'x'))}, {}});
  rig.complete_all();
  CHECK(rig.planner().durable_token() == 3);
  CHECK(rig.recover_and_check().empty());
  CHECK(batch_bytes_max == core::entry_payload_bytes_max + block_bytes);
  CHECK(empty_batch_bytes + entry_record_bytes + core::ordinary_payload_bytes_max <= ordinary_batch_bytes_max);
}

TEST_CASE("a seal is written once, when all is quiet, and makes damage to the last write known") {
  LogRig rig;
  rig.complete_all();
  rig.seal();
  CHECK(rig.disk().pending().empty());
  rig.append_entry(1, 1);
  rig.seal();
  CHECK(rig.disk().pending().size() == 1);
  rig.complete_all();
  for (const std::size_t writes : {1U, 0U}) {
    rig.seal();
    CHECK(rig.disk().pending().size() == writes);
    rig.complete_all();
  }
  rig.disk().flip_bit(0, block_bytes + 150);
  CHECK(rig.recover_and_check().find("acknowledged") != std::string::npos);
}

TEST_CASE("a seal takes neither the marker block nor the last room") {
  SECTION("a full segment is sealed by the next one's header") {
    LogRig rig;
    fill_blocks(rig, 1, 14);
    rig.seal();
    REQUIRE(rig.disk().pending().size() == 1);
    CHECK(rig.disk().pending().front().offset_bytes == 0);
  }
  SECTION("one block is left") {
    LogRig rig(at_most(2), 2);
    fill_blocks(rig, 1, 13);
    rig.seal();
    CHECK(rig.disk().pending().empty());
    CHECK_FALSE(rig.planner().is_full());
  }
}

TEST_CASE("a damaged free segment is made anew at once, and a full volume only delays that") {
  LogRig rig(at_most(3), 3);
  fill_blocks(rig, 1, 3);
  rig.disk().make_unreadable(1, 0, block_bytes);
  rig.allow_growth(false);
  rig.report_damage(1);
  CHECK(rig.planner().damaged_segments() == 1);
  CHECK(rig.planner().damaged_upto() == Index(0));
  fill_blocks(rig, 4, 16);
  CHECK(rig.planner().locate(Index(16))->slot == 2);
  rig.allow_growth(true);
  rig.retry_growth();
  CHECK(rig.planner().damaged_segments() == 0);
  CHECK(rig.recover_and_check().empty());
}

TEST_CASE("a damaged live segment serves its other batches, and is made anew when it is released") {
  LogRig rig(LogRig::small_limits(), 6);
  fill_blocks(rig, 1, 20);
  fill_blocks(rig, 21, 30, 2);
  rig.disk().zero(1, 3 * block_bytes, block_bytes);
  rig.report_damage(1, blocks(3, 1));
  CHECK(rig.planner().spans() == std::vector<EntrySpan>{{Index(1), Index(16), Term(1), Term(0)},
                                                        {Index(18), Index(20), Term(1), Term(1)},
                                                        {Index(21), Index(30), Term(2), Term(1)}});
  CHECK_FALSE(rig.planner().locate(Index(17)).has_value());
  CHECK(rig.planner().locate(Index(18)).has_value());
  CHECK(rig.planner().damaged_upto() == Index(28));
  rig.release(27);
  rig.complete_all();
  CHECK(rig.planner().damaged_segments() == 1);
  rig.release(28);
  CHECK(rig.planner().damaged_segments() == 1);  // until the marker is durable
  rig.complete_all();
  CHECK(rig.planner().damaged_segments() == 0);
  CHECK(rig.planner().damaged_upto() == Index(0));
  CHECK(rig.recover_and_check().empty());
}

TEST_CASE("spans leave out what is not durable or is being superseded") {
  LogRig rig;
  fill_blocks(rig, 1, 5);
  rig.append_entry(6, 1);
  CHECK(rig.planner().spans().back().last == Index(5));
  rig.append_entry(4, 2);
  CHECK(rig.planner().spans() == std::vector<EntrySpan>{{Index(1), Index(3), Term(1), Term(0)}});
}

TEST_CASE("a log whose files are all damaged moves into new ones without an append, and keeps its vote") {
  LogRig rig(at_most(2), 2);
  rig.append_vote(3, 7);
  std::uint64_t last = 5;
  SECTION("with a free slot") { fill_blocks(rig, 1, last); }
  SECTION("with every slot in use") { fill_blocks(rig, 1, last = 20); }
  SECTION("with superseded entries beyond the last one") {
    fill_blocks(rig, 1, 9);
    fill_blocks(rig, last, last, 2);
  }
  rig.allow_growth(false);
  for (const Slot slot : {1U, 0U}) {
    rig.disk().zero(slot, 0, rig.disk().segment_bytes());
    rig.report_damage(slot);
  }
  CHECK(rig.planner().damaged_upto() == Index(last));
  rig.release(last);
  rig.allow_growth(true);
  rig.retry_growth();
  rig.complete_all();
  CHECK(rig.planner().damaged_segments() == 0);
  CHECK(rig.planner().slots() <= 4);  // one to move into, and a reserve for the first entry of term 3
  CHECK(rig.recover_and_check().empty());
  CHECK(rig.last_recovered().terms.term_at(Index(last)) != Term(0));
}

TEST_CASE("a damaged segment stays while the truncation that empties it is not durable") {
  LogRig rig(LogRig::small_limits(), 4);
  fill_blocks(rig, 1, 16);
  rig.release(9);
  rig.append_entry(10, 2);
  rig.report_damage(0);
  CHECK(rig.planner().first_index() == Index(1));
  rig.complete_all();
  CHECK(rig.planner().damaged_segments() == 0);
  CHECK(rig.recover_and_check().empty());
}

TEST_CASE("the scrub names each damaged range and goes on behind it, with any budget") {
  LogRig rig;
  fill_blocks(rig, 1, 6);
  rig.append_entry(7, 1, std::string(10000, 'x'));
  fill_blocks(rig, 8, 20);
  rig.append_entry(21, 1);  // in flight
  for (const std::size_t budget : {0U, 20000U, 1U << 30}) CHECK(scrub(rig, budget).empty());
  rig.disk().flip_bit(0, 50);
  rig.disk().flip_bit(0, 2 * block_bytes + 500);
  rig.disk().make_unreadable(0, 4 * block_bytes, block_bytes);
  rig.disk().flip_bit(0, 8 * block_bytes);
  rig.disk().copy(1, 2 * block_bytes, 1, 8 * block_bytes, block_bytes);
  for (const std::size_t budget : {0U, 20000U, 1U << 30}) {
    CHECK(scrub(rig, budget) == std::vector{blocks(0, 1), blocks(2, 1), blocks(4, 1), blocks(7, 3), blocks(8, 1)});
  }
  rig.disk().make_unreadable(2, 0, block_bytes);
  CHECK(scrub(rig, 0).front() == blocks(0, 2));
}

TEST_CASE("S7 the scrub notices a dropped batch that a lost write has left in place") {
  auto limits = LogRig::small_limits();
  limits.eager_in_flight_max = 4;
  LogRig rig(limits);
  fill_blocks(rig, 1, 2);
  rig.append_entry(3, 1);
  rig.append_entry(4, 1);
  rig.disk().crash([](const auto& write, std::size_t) { return write.offset_bytes == 4 * block_bytes; });
  const std::string dropped = rig.disk().bytes(0).substr(4UL * block_bytes, block_bytes);
  REQUIRE(rig.recover_and_check().empty());
  fill_blocks(rig, 3, 4, 2);
  rig.disk().bytes(0).replace(4UL * block_bytes, block_bytes, dropped);
  CHECK(scrub(rig, 0) == std::vector{blocks(3, 2)});
}

TEST_CASE("S6 damage to released and free segments does not stop a start, and damage to live ones does") {
  LogRig rig(LogRig::small_limits(), 6);
  fill_blocks(rig, 1, 45);
  rig.release(28);
  fill_blocks(rig, 46, 47);
  SECTION("flipped bits in released segments, which the newest header still calls live") {
    for (const Slot slot : {0U, 1U}) rig.disk().flip_bit(slot, 3 * block_bytes + 200);
    const SpareRecovery found = recover_without(rig, {});
    CHECK(found.damaged == std::vector<Slot>{0, 1});
    CHECK(std::get<RecoveredLog>(found.result).last_index == Index(47));
  }
  SECTION("missing files") { CHECK(opens(recover_without(rig, {0, 1, 5}))); }
  SECTION("an unreadable header") {
    rig.disk().make_unreadable(4, 0, block_bytes);
    CHECK(recover_without(rig, {}).damaged == std::vector<Slot>{4});
  }
  SECTION("the oldest live file") { CHECK_FALSE(opens(recover_without(rig, {2}))); }
  SECTION("the newest file") { CHECK_FALSE(opens(recover_without(rig, {3}))); }
  SECTION("a flipped bit in a live segment") {
    rig.disk().flip_bit(2, 3 * block_bytes + 200);
    CHECK_FALSE(opens(recover_without(rig, {})));
  }
}

TEST_CASE("S6 a missing newest file is noticed though the segment before it has room") {
  for (const bool is_earlier : {false, true}) {
    LogRig rig(LogRig::small_limits(), 3, is_earlier ? LogRig::Tap(EarlierVersion()) : LogRig::Tap());
    fill_blocks(rig, 1, 5);
    rig.append_entry(6, 1, std::string(50000, 'x'));
    rig.complete_all();
    REQUIRE(rig.planner().locate(Index(6))->slot == 1);
    CHECK_FALSE(opens(recover_without(rig, {1})));
  }
}

TEST_CASE("S91: a log that has left a damaged segment does not take the lost next one for a spare") {
  LogRig rig;
  fill_blocks(rig, 1, 3, 2);
  rig.report_damage(0);
  rig.complete_all();
  rig.append_vote(3, 7);
  rig.complete_all();
  CHECK_FALSE(opens(recover_without(rig, {1})));
}

TEST_CASE("S91: zeros at the beginning of the newest segment do not pass for a free file") {
  LogRig rig;
  fill_blocks(rig, 1, 20, 2);
  rig.complete_all();
  rig.disk().zero(1, 0, 2 * std::size_t{block_bytes});
  CHECK_FALSE(opens(recover_without(rig, {})));
}
