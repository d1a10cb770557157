#include "net/operator_reserve.hpp"

#include <string>
#include <vector>

#include "catch.hpp"

namespace whitewater::net {
namespace {

bool is_delete(std::string_view path) { return path == "delete"; }

TEST_CASE("S142: a crowd from elsewhere leaves places for the member's own machine") {
  OperatorReserve reserve(is_delete);
  std::vector<std::unique_ptr<OperatorReserve::Place>> places;
  const auto take_all = [&](bool is_local) {
    for (int i = 0; i < 100; ++i) {
      if (auto place = reserve.take("10.0.0." + std::to_string(i), is_local, {})) places.push_back(std::move(place));
    }
    return places.size();
  };
  CHECK(take_all(false) == OperatorReserve::remote_places_max);
  CHECK(take_all(true) == OperatorReserve::places_max);
  places.clear();
  CHECK(take_all(false) == OperatorReserve::remote_places_max);
}

TEST_CASE("S142: an address that uses the reserve for other calls has to wait, and one that cures does not") {
  OperatorReserve reserve(is_delete);
  const auto count_trials = [&](std::string_view address, base::Instant now,
                                const std::vector<std::string_view>& paths) {
    int count = 0;
    for (; count < 100; ++count) {
      const auto place = reserve.take(address, false, now);
      if (!place) break;
      for (const std::string_view path : paths) CHECK(place->admits(path, now) == is_delete(path));
    }
    return count;
  };
  CHECK(count_trials("10.0.0.1", {}, {"delete", "watch"}) == OperatorReserve::trials_max);
  CHECK(count_trials("10.0.0.2", {}, {}) == OperatorReserve::trials_max);
  CHECK(count_trials("10.0.0.3", {}, {"delete"}) == 100);
  CHECK(count_trials("10.0.0.1", {OperatorReserve::trial_interval}, {"watch"}) == 1);
}

TEST_CASE("S164: local clients that connect again and again are made to back off, and the operator gets in") {
  OperatorReserve reserve(is_delete);
  const base::Instant began{base::seconds(100)};
  const base::Instant later = began + base::milliseconds(300);
  auto idle = reserve.take("127.0.0.1", true, began);
  auto busy = reserve.take("127.0.0.1", true, began);
  const auto curing = reserve.take("127.0.0.1", true, began);
  CHECK_FALSE(idle->expires(began, began + base::milliseconds(200)));
  CHECK(curing->admits("delete", began));
  CHECK_FALSE(curing->expires(began, later));
  CHECK(idle->expires(began, later));
  CHECK_FALSE(busy->admits("put", later));
  CHECK(reserve.take("10.0.0.1", false, later) != nullptr);
  if (GENERATE(true, false)) {
    CHECK(reserve.take("127.0.0.1", true, later) == nullptr);
    CHECK(reserve.take("127.0.0.1", true, later) == nullptr);
    CHECK(reserve.take("127.0.0.1", true, later) != nullptr);
  } else {
    CHECK(reserve.take("127.0.0.1", true, later + OperatorReserve::reconnect_time) != nullptr);
  }
}

}  // namespace
}  // namespace whitewater::net
