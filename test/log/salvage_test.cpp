// Salvage, case by case. salvage_random_test.cpp has the properties.
#include "log/salvage.hpp"

#include "catch.hpp"
#include "log/earlier_version.hpp"
#include "log/log_rig.hpp"

using namespace whitewater;
using namespace whitewater::log;

namespace {

constexpr core::HardState first_vote{Term(1), NodeId(7)};

EntrySpan span(std::uint64_t first, std::uint64_t last, std::uint64_t term, std::uint64_t prev_term) {
  return {Index(first), Index(last), Term(term), Term(prev_term)};
}
// The vote lies in block 1, and entry n in block n + 1.
void vote_and_fill(LogRig& rig, std::uint64_t last) {
  rig.append_vote(1, 7);
  fill_blocks(rig, 1, last);
}
void seal(LogRig& rig) {
  rig.complete_all();
  rig.seal();
  rig.complete_all();
}

}  // namespace

TEST_CASE("S6 entries behind a hole are found, with the term of the entry before them") {
  LogRig rig;
  vote_and_fill(rig, 4);
  fill_blocks(rig, 5, 5, 2);
  fill_blocks(rig, 6, 8, 3);
  rig.disk().zero(0, 6 * block_bytes, block_bytes);
  const SalvagedLog found = salvage(rig.disk());
  CHECK(found.node == rig_node);
  CHECK(found.log_id == rig_log_id);
  CHECK(found.spans == std::vector{span(1, 4, 1, 0), span(6, 8, 3, 2)});
  CHECK(found.hard_state == first_vote);
  CHECK(found.last_index == Index(8));
  CHECK(found.last_term == Term(3));
  const auto count = [&](std::uint64_t first, std::uint64_t last, std::uint64_t term, std::size_t bytes_max) {
    return read_salvaged(rig.disk(), found, Index(first), Index(last), Term(term), bytes_max).size();
  };
  CHECK(count(2, 9, 1, 1U << 20) == 3);
  CHECK(count(2, 3, 1, 1U << 20) == 2);
  CHECK(count(2, 9, 1, 0) == 1);
  CHECK(count(5, 9, 2, 1U << 20) == 0);
  CHECK(count(2, 9, 3, 1U << 20) == 0);
}

TEST_CASE("S1 a vote in the last write survives its damage once the log is sealed") {
  LogRig rig;
  vote_and_fill(rig, 2);
  rig.append_vote(2, 9);
  seal(rig);
  rig.disk().zero(0, 4 * block_bytes, block_bytes);
  CHECK(rig.recover_and_check().find("acknowledged") != std::string::npos);
  CHECK(salvage(rig.disk()).hard_state == core::HardState{Term(2), NodeId(9)});
  rig.disk().flip_bit(0, 5 * block_bytes + 110);
  CHECK_FALSE(salvage(rig.disk()).hard_state.has_value());
}

TEST_CASE("S6 a log whose only header is gone is read by the checksums of its batches") {
  LogRig rig;
  vote_and_fill(rig, 5);
  rig.disk().zero(0, 0, block_bytes);
  const SalvagedLog found = salvage(rig.disk());
  CHECK(found.node.is_zero());
  CHECK(found.hard_state == first_vote);
  CHECK(read_salvaged(rig.disk(), found, Index(1), Index(5), Term(1), 1U << 20).size() == 5);
  rig.disk().fail_reads(true);
  CHECK(salvage(rig.disk()).log_id == 0);
}

TEST_CASE("S7 salvage does not end in a batch that a recovery has dropped") {
  auto limits = LogRig::small_limits();
  limits.eager_in_flight_max = 4;
  LogRig rig(limits);
  vote_and_fill(rig, 2);
  for (std::uint64_t term = 2; term <= 5; ++term) rig.append_vote(term, 8);
  const auto lost = rig.disk().pending().front().id;
  rig.disk().crash([lost](const auto& write, std::size_t) { return write.id != lost; });
  REQUIRE(rig.recover_and_check().empty());
  fill_blocks(rig, 3, 4);
  rig.disk().flip_bit(0, 4 * block_bytes + 200);
  CHECK(salvage(rig.disk()).hard_state == first_vote);
  rig.disk().flip_bit(0, 5 * block_bytes + 200);
  CHECK_FALSE(salvage(rig.disk()).hard_state.has_value());
}

TEST_CASE("S6 the vote is not proven if the log cannot be read where it ends") {
  LogRig rig;
  vote_and_fill(rig, 5);
  seal(rig);
  rig.disk().make_unreadable(0, 3 * block_bytes, block_bytes);
  rig.disk().make_unreadable(0, 9 * block_bytes, 7 * block_bytes);
  rig.disk().make_unreadable(1, 0, rig.disk().segment_bytes());
  CHECK(salvage(rig.disk()).hard_state == first_vote);
  rig.disk().make_unreadable(0, 8 * block_bytes, block_bytes);
  CHECK_FALSE(salvage(rig.disk()).hard_state.has_value());
}

TEST_CASE("S6 a segment of another log makes the vote doubtful") {
  LogRig rig;
  vote_and_fill(rig, 20);
  SegmentHeader header;
  REQUIRE(check_segment_header(rig.disk().bytes(0), header) == HeaderCheck::valid);
  header.log_id = 5;
  header.slot = 2;
  seal_segment_header(header, rig.disk().bytes(2).data());
  const SalvagedLog found = salvage(rig.disk());
  CHECK(found.spans == std::vector{span(1, 20, 1, 0)});
  CHECK_FALSE(found.hard_state.has_value());
  CHECK(spare_slots(found, Index(20)).empty());
}

TEST_CASE("S6 in a log of the previous version the vote is proven only where no hole can hide a later one") {
  LogRig rig(LogRig::small_limits(), 3, EarlierVersion());
  vote_and_fill(rig, 3);
  fill_blocks(rig, 4, 6, 2);
  SECTION("an intact header shows only entries") {
    rig.disk().flip_bit(0, 4 * block_bytes + 200);
    CHECK(salvage(rig.disk()).hard_state == first_vote);
    CHECK(salvage(rig.disk()).spans == std::vector{span(1, 2, 1, 0), span(4, 6, 2, 1)});
  }
  SECTION("the header is gone too") {
    rig.disk().zero(0, 4 * block_bytes, block_bytes);
    CHECK_FALSE(salvage(rig.disk()).hard_state.has_value());
    CHECK(salvage(rig.disk()).spans.back() == span(4, 6, 2, 0));
  }
  SECTION("the header shows another record") {
    rig.append_vote(3, 8);
    fill_blocks(rig, 7, 8, 2);
    rig.disk().flip_bit(0, 8 * block_bytes + 110);
    CHECK_FALSE(salvage(rig.disk()).hard_state.has_value());
  }
  SECTION("a later segment header") {
    fill_blocks(rig, 7, 16, 2);
    rig.disk().zero(0, 6 * block_bytes, block_bytes);
    CHECK(salvage(rig.disk()).hard_state == first_vote);
    CHECK(salvage(rig.disk()).spans.back() == span(6, 16, 2, 2));
  }
}

TEST_CASE("spare slots hold no later entry and nothing of the end") {
  LogRig rig(LogRig::small_limits(), 5);
  vote_and_fill(rig, 35);
  const SalvagedLog found = salvage(rig.disk());
  CHECK(spare_slots(found, Index(12)) == std::vector<Slot>{3, 4});
  CHECK(spare_slots(found, Index(13)) == std::vector<Slot>{0, 3, 4});
  CHECK(spare_slots(found, Index(35)) == std::vector<Slot>{0, 1, 3, 4});
}
