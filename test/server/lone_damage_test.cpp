// When a single member reads its data again, and what ends its state of damage.
#include "server/repair/lone_damage.hpp"

#include "catch.hpp"

namespace whitewater::server {

using Step = LoneDamage::Step;

TEST_CASE("only a pass that began after the last finding refutes damage") {
  const base::Instant now{base::seconds(100)};
  LoneDamage damage("a table", 4);
  CHECK(damage.next(now, {.number = 4, .is_running = true}) == Step::read_again);
  CHECK(damage.next(now, {.number = 5, .is_running = true}) == Step::wait);
  CHECK(damage.is_in_doubt());
  damage.on_found(5);
  CHECK(damage.next(now, {.number = 5}) == Step::wait);
  CHECK_FALSE(damage.is_in_doubt());
  CHECK(damage.next(now, {.number = 6, .is_running = true}) == Step::wait);
  CHECK(damage.next(now, {.number = 6}) == Step::refuted);
}

TEST_CASE("lasting damage is read again at growing intervals, and only a check puts it in doubt") {
  base::Instant now{base::seconds(100)};
  LoneDamage damage("a table", 0);
  CHECK(damage.next(now, {}) == Step::read_again);
  for (std::uint64_t pass = 1; pass <= 4; ++pass) {
    damage.on_found(pass);
    CHECK(damage.next(now, {.number = pass}) == Step::wait);
    now = now + base::seconds(1 << pass);
    CHECK(damage.next(now - base::milliseconds(1), {.number = pass}) == Step::wait);
    CHECK(damage.next(now, {.number = pass}) == Step::read_again);
    CHECK_FALSE(damage.is_in_doubt());
  }
  damage.on_check();
  CHECK(damage.is_in_doubt());
}

}  // namespace whitewater::server
