// Which member `whitewater scale --to N` removes, by the members' names.
#include "cli/scale_plan.hpp"

#include "catch.hpp"

using namespace whitewater::cli;

namespace {

std::vector<whitewater::status::MemberRow> members(const std::vector<std::string>& names) {
  std::vector<whitewater::status::MemberRow> all;
  for (const std::string& name : names) {
    whitewater::status::MemberRow member;
    member.name = name;
    member.healthy = true;
    all.push_back(member);
  }
  return all;
}

std::string leaving(const std::vector<whitewater::status::MemberRow>& all, std::uint32_t count) {
  const ScaleStep step = next_scale_step(all, count);
  CHECK(step.refusal.empty());
  return step.leaving == nullptr ? "" : step.leaving->name;
}

bool tells(const std::string& text, std::string_view part) { return text.find(part) != std::string::npos; }

}  // namespace

TEST_CASE("the highest ordinal goes first, counted from the first one that there is") {
  CHECK(leaving(members({"ww-0", "ww-1", "ww-10", "ww-2"}), 2) == "ww-10");
  CHECK(leaving(members({"ww-0", "ww-1", "ww-2"}), 3).empty());
  CHECK(leaving(members({"ww-1", "ww-2", "ww-3"}), 2) == "ww-3");
  CHECK(leaving(members({"ww-1", "ww-2"}), 2).empty());
  CHECK(leaving(members({"ww-5", "ww-6", "ww-7"}), 1) == "ww-7");
  // A member that is missing keeps its place.
  CHECK(leaving(members({"ww-0", "ww-3"}), 3) == "ww-3");
}

TEST_CASE("a silent first member counts as one that stays") {
  auto all = members({"ww-0", "ww-1", "ww-2"});
  all[0].healthy = false;
  all[0].reason = "does not answer";
  const ScaleStep step = next_scale_step(all, 2);
  REQUIRE(step.leaving != nullptr);
  CHECK(step.leaving->name == "ww-2");
  CHECK(tells(step.obstacle, "a remaining member is not healthy, so none was removed: ww-0: does not answer"));
}

TEST_CASE("the StatefulSet's first ordinal overrides the lowest one among the members") {
  auto all = members({"ww-0", "ww-1", "ww-2", "ww-3"});
  all[2].first_ordinal = 1;
  CHECK(leaving(all, 3) == "ww-0");  // left over from before spec.ordinals.start was set
  CHECK(leaving(all, 2) == "ww-3");
  all = members({"ww-1", "ww-2", "ww-3"});
  all[0].first_ordinal = 0;
  CHECK(leaving(all, 3) == "ww-3");
}

TEST_CASE("names that do not tell who stays are refused with a request to choose") {
  for (const auto& names : std::vector<std::vector<std::string>>{{"db-a", "db-b", "db-c"},
                                                                 {"s1", "s2", "s3"},
                                                                 {"10.0.0.1:8090", "10.0.0.2:8090", "10.0.0.3:8090"},
                                                                 {"ip-10-0-0-17", "ip-10-0-0-85", "ip-10-0-0-130"},
                                                                 {"red-1", "blue-2", "green-3"},
                                                                 {"ww-0", "ww-1", "extra"}}) {
    const auto all = members(names);
    const ScaleStep step = next_scale_step(all, 2);
    CHECK(step.leaving == nullptr);
    CHECK(tells(step.refusal, names[1]));
    CHECK(tells(step.refusal, "`whitewater member remove NAME`"));
    CHECK(next_scale_step(all, 3).refusal.empty());
  }
}

TEST_CASE("the last member is never removed") {
  auto all = members({"ww-3"});
  all[0].first_ordinal = 0;
  CHECK(next_scale_step(all, 2).obstacle == "no member would be left");
}
