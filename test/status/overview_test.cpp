// What the cluster page is told.
#include "status/overview.hpp"

#include "catch.hpp"
#include "status/member_stats.hpp"

using namespace whitewater;

namespace {

// R: a ready voter, B: one that answers and is not ready, U: an unreachable one, L: a ready learner.
status::Quorum quorum_with(std::string_view letters) {
  std::vector<status::MemberRow> rows;
  for (const char letter : letters) {
    rows.push_back({.role = letter == 'U' ? status::MemberRole::unreachable : status::MemberRole::follower,
                    .healthy = letter == 'R' || letter == 'L',
                    .votes = letter != 'L'});
  }
  return status::quorum_of(rows);
}

}  // namespace

TEST_CASE("only ready voters beyond a majority may fail") {
  for (const auto& [letters, tolerance] : std::vector<std::pair<std::string, std::size_t>>{{"", 0},
                                                                                           {"R", 0},
                                                                                           {"RR", 0},
                                                                                           {"RRR", 1},
                                                                                           {"RRU", 0},
                                                                                           {"RRB", 0},
                                                                                           {"RUU", 0},
                                                                                           {"RRRLL", 1},
                                                                                           {"RRULL", 0},
                                                                                           {"RRRR", 1},
                                                                                           {"RRRRR", 2},
                                                                                           {"RRRRU", 1}}) {
    INFO(letters);
    CHECK(quorum_with(letters).failure_tolerance == tolerance);
  }
  CHECK(quorum_with("RBUL").voters == 3);
  CHECK(quorum_with("RBUL").answering == 2);
}

TEST_CASE("another member's stats are passed on only if they are an object") {
  const std::vector<status::MemberRow> rows{{.stats = status::encode_stats({.resident_bytes = 7}, {}, {})}};
  CHECK(status::parse_member_table(status::encode_member_table(rows))->at(0).stats == rows[0].stats);
  CHECK(status::parse_member_table(R"([{"stats":"1},{\"role\":\"leader\""}])")->at(0).stats.empty());
}
