// Which places hold too many voters.
#include "status/placement.hpp"

#include "catch.hpp"

using whitewater::status::placement_risks;
using whitewater::status::VoterPlace;

TEST_CASE("a place whose loss would take the majority away is named, and only such a place") {
  using Places = std::vector<VoterPlace>;
  CHECK(placement_risks(Places{{"a", "n1"}, {"b", "n2"}, {"c", "n3"}}).empty());
  CHECK(placement_risks(Places{{"a", "n1"}, {"a", "n2"}, {"b", "n3"}, {"b", "n4"}, {"c", "n5"}}).empty());
  const auto zone = placement_risks(Places{{"a", "n1"}, {"a", "n2"}, {"b", "n3"}});
  REQUIRE(zone.size() == 1);
  CHECK(zone[0].starts_with("2 of 3 voters are in the zone a:"));
  const auto both = placement_risks(Places{{"a", "n1"}, {"a", "n1"}, {"a", "n3"}});
  REQUIRE(both.size() == 2);
  CHECK(both[0].starts_with("2 of 3 voters are on the machine n1:"));
  CHECK(both[1].starts_with("3 of 3 voters are in the zone a:"));
}

TEST_CASE("a zone whose voters are all on one machine is left out") {
  const auto risks = placement_risks(std::vector<VoterPlace>{{"a", "n1"}, {"a", "n1"}, {"a", "n1"}});
  REQUIRE(risks.size() == 1);
  CHECK(risks[0].starts_with("3 of 3 voters are on the machine n1:"));
}

TEST_CASE("voters without a known place share none, and a single voter shares none") {
  CHECK(placement_risks(std::vector<VoterPlace>{{}, {}, {}}).empty());
  CHECK(placement_risks(std::vector<VoterPlace>{{"a", "n1"}}).empty());
  CHECK(placement_risks(std::vector<VoterPlace>{}).empty());
}
