#include "replica/catch_up.hpp"

#include "catch.hpp"

namespace whitewater::replica {
namespace {

base::Instant at(int ms) { return base::Instant{base::milliseconds(ms)}; }

TEST_CASE("a member has caught up when it has applied what was committed as it first heard a leader") {
  CatchUp catch_up;
  CHECK_FALSE(catch_up.has_caught_up());
  catch_up.observe(at(10), base::Index(100), base::Index(2), true);
  catch_up.observe(at(500), base::Index(900), base::Index(99), true);
  CHECK_FALSE(catch_up.has_caught_up());
  CHECK(catch_up.lag(at(510)) == base::milliseconds(500));
  catch_up.observe(at(600), base::Index(1000), base::Index(100), true);
  CHECK(catch_up.has_caught_up());
  CHECK(catch_up.lag(at(610)) == base::milliseconds(10));
}

TEST_CASE("a member that keeps up with a stream of writes is not behind, one that stops applying is") {
  CatchUp catch_up;
  for (int ms = 0; ms < 1000; ms += 10) {
    catch_up.observe(at(ms), base::Index(static_cast<std::uint64_t>(1000 + ms)),
                     base::Index(static_cast<std::uint64_t>(990 + ms)), true);
  }
  CHECK(catch_up.has_caught_up());
  CHECK(catch_up.lag(at(1000)) <= base::milliseconds(30));
  for (int ms = 1000; ms < 3000; ms += 10) {
    catch_up.observe(at(ms), base::Index(static_cast<std::uint64_t>(1000 + ms)), base::Index(1900), true);
  }
  CHECK(catch_up.has_caught_up());
  CHECK(catch_up.lag(at(3000)) >= base::milliseconds(1950));
}

TEST_CASE("S71: the commit index of a new leader proves nothing until an entry of its term is applied") {
  CatchUp catch_up;
  catch_up.observe(at(10), base::Index(40), base::Index(40), false);
  CHECK_FALSE(catch_up.has_caught_up());
  catch_up.observe(at(20), base::Index(101), base::Index(70), false);
  CHECK_FALSE(catch_up.has_caught_up());
  catch_up.observe(at(30), base::Index(101), base::Index(101), true);
  CHECK(catch_up.has_caught_up());
  catch_up.observe(at(40), base::Index(101), base::Index(101), false);
  CHECK(catch_up.has_caught_up());
}

TEST_CASE("S212: a member that is still behind after a slow snapshot lags until it finishes a lap quickly") {
  CatchUp catch_up;
  catch_up.observe(at(0), base::Index(5000), base::Index(2000), true);
  SECTION("the cluster has moved on") {
    catch_up.observe(at(40'000), base::Index(8000), base::Index(5000), true);
    CHECK(catch_up.recent_lag(at(40'010)) == base::seconds(40));
    catch_up.observe(at(70'000), base::Index(10'000), base::Index(8000), true);
    CHECK(catch_up.recent_lag(at(70'010)) == base::seconds(30));
    catch_up.observe(at(70'200), base::Index(10'020), base::Index(10'000), true);
    CHECK(catch_up.recent_lag(at(70'210)) == base::milliseconds(200));
    CHECK(catch_up.recent_lag(at(80'200)) == base::seconds(10));
  }
  SECTION("nothing was written meanwhile") {
    catch_up.observe(at(40'000), base::Index(5000), base::Index(5000), true);
    CHECK(catch_up.recent_lag(at(40'010)) == base::milliseconds(10));
  }
}

}  // namespace
}  // namespace whitewater::replica
