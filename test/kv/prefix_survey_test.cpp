// Which prefixes `whitewater top` names.
#include "kv/prefix_survey.hpp"

#include "catch.hpp"
#include "kv/store_harness.hpp"

namespace whitewater::kv::test {
namespace {

using Names = std::vector<std::string>;

PrefixRankings survey_of(StoreHarness& h, SurveyOrder order) {
  PrefixSurvey survey(std::move(order));
  for (WorkBudget budget(7); !h.store().survey_some(survey, budget); budget = WorkBudget(7)) {
  }
  return survey.take_rankings();
}

Names names_of(const std::vector<PrefixRow>& rows) {
  Names names;
  for (const PrefixRow& row : rows) names.push_back(row.prefix);
  return names;
}

void fill(StoreHarness& h, const std::string& prefix, int keys) {
  for (int i = 0; i < keys; ++i) h.put(prefix + std::to_string(1000 + i), std::string(96, 'v'));
}

TEST_CASE("the first row is the longest prefix that holds nearly all, and the others follow by size") {
  StoreHarness h;
  fill(h, "/registry/events/a/", 100);
  fill(h, "/registry/events/b/", 90);
  fill(h, "/registry/pods/a/", 5);
  fill(h, "job:", 2);
  const PrefixRankings found = survey_of(h, {.rows_max = 4});
  CHECK(names_of(found.largest) ==
        Names{"/registry/events/", "/registry/events/a/", "/registry/events/b/", "/registry/pods/a/"});
  CHECK(found.largest[0].tally.alive == KeyUsage{190, 190L * (23 + 96)});
  CHECK(found.total.alive.keys == 197);
  CHECK(found.total.stored_bytes == h.store().size().in_use_bytes);
  CHECK(names_of(survey_of(h, {.prefix = "j"}).largest) == Names{"job:"});
}

TEST_CASE("a prefix that is rewritten is busy and large by its history, and one that gets keys grows") {
  StoreHarness h;
  fill(h, "leases/", 2);
  fill(h, "gone/", 9);
  const Revision since = h.store().current_revision();
  for (int i = 0; i < 50; ++i) fill(h, "leases/", 2);
  fill(h, "jobs/", 20);
  h.erase("gone/", "gone0");
  const PrefixRankings found =
      survey_of(h, {.since = since, .window = base::seconds(60), .loads = {{"unwritten/key", {.reads = 150}}}});
  CHECK(names_of(found.growing) == Names{"jobs/"});
  CHECK(found.growing[0].tally.growth.keys == 20);
  CHECK(found.total.growth.keys == 11);
  CHECK(names_of(found.busiest) == Names{"", "leases/", "unwritten/", "jobs/", "gone/"});
  CHECK(found.busiest[1].tally.writes == 100);
  CHECK(names_of(found.largest) == Names{"", "leases/", "jobs/", "gone/"});
}

TEST_CASE("large lists and failing writes are busier than small reads") {
  StoreHarness h;
  const std::vector<KeyLoad> loads{{"calm/a", {.reads = 600, .bytes = 60'000}},
                                   {"lists/", {.reads = 60, .bytes = 60'000'000}},
                                   {"widgets/a", {.tried_writes = 2000}}};
  CHECK(names_of(survey_of(h, {.loads = loads}).busiest) == Names{"", "lists/", "widgets/", "calm/"});
}

TEST_CASE("a key of nothing but separators opens a bounded number of prefixes") {
  StoreHarness h;
  h.put(std::string(100'000, '/'), "");
  CHECK(names_of(survey_of(h, {}).largest) == Names{std::string(PrefixSurvey::prefix_bytes_max, '/')});
}

}  // namespace
}  // namespace whitewater::kv::test
