// The verdict whether an endpoint is still the source.
#include "standby/source_facts.hpp"

#include "catch.hpp"

namespace whitewater::standby {
namespace {

constexpr base::ClusterId own{0x5700000000000001};

std::optional<Failure::Kind> verdict(const Sighting& seen) {
  const auto failure = judge_source(seen, {own, {.cluster = 7, .index = 100, .revision = 50}, 60});
  return failure ? std::optional(failure->kind) : std::nullopt;
}

TEST_CASE("S113: another cluster, an earlier revision and a log too short for its revisions are refused") {
  CHECK(!verdict({7, 60, 110}));
  CHECK(!verdict({7, 1'000'000}));
  CHECK(verdict({8, 60, 110}) == Failure::Kind::foreign);
  CHECK(verdict({own.value, 60, 110}) == Failure::Kind::foreign);
  CHECK(verdict({7, 59, 110}) == Failure::Kind::restored);
  CHECK(verdict({7, 61, 110}) == Failure::Kind::restored);
}

TEST_CASE("a fence tells its standby and its attempt") {
  CHECK(attempt_of(own, fence_id(own, 3)) == 3);
  CHECK(attempt_of(own, fence_id(own, attempts_max)) == attempts_max);
  CHECK(!attempt_of(own, fence_id(base::ClusterId{0x5800000000000001}, 3)));
  CHECK(!attempt_of(own, 0));
}

}  // namespace
}  // namespace whitewater::standby
