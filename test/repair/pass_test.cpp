#include "repair/pass.hpp"

#include "catch.hpp"

namespace whitewater::repair {
namespace {

constexpr std::uint64_t mib = 1UL << 20;

// Reads as the pass allows, and returns how long that takes.
base::Duration time_of_pass(Pass& pass, std::uint64_t total_bytes) {
  base::Instant now{};
  if (!pass.is_running()) (void)pass.begin(now, total_bytes);
  const std::uint64_t step = std::max(mib, total_bytes / 1000);
  for (std::uint64_t done = 0; done < total_bytes; done += step) {
    pass.on_read(now, step);
    now = std::max(now, pass.due_at().value());
  }
  pass.end(now);
  return now - base::Instant{};
}

}  // namespace

TEST_CASE("a pass reads at its rate, and faster if it would not end within its interval") {
  Pass small({}, {}, {});
  const base::Duration paced = time_of_pass(small, 1000 * mib);
  CHECK(paced > base::seconds(900));
  CHECK(paced <= base::seconds(1000));
  Pass large({}, {}, {});
  CHECK(time_of_pass(large, 500'000 * mib) < base::seconds(86400));
}

TEST_CASE("S143: a store is read once after a start, and then rarely, but twice within the interval") {
  const auto rest_after = [](std::uint64_t bytes, base::Duration new_interval = base::seconds(86400)) {
    Pass pass({}, {}, {});
    CHECK(pass.due_at() == base::Instant{});
    (void)time_of_pass(pass, bytes);
    pass.set_options({.interval = new_interval});
    return pass.due_at().value() - base::Instant{};
  };
  CHECK(rest_after(mib) == base::seconds(3600));
  CHECK(100 * mib / static_cast<std::uint64_t>(rest_after(100 * mib) / base::seconds(1)) <= 10'000);
  CHECK(rest_after(10'000 * mib) == base::seconds(43200));
  CHECK(rest_after(mib, base::seconds(60)) == base::seconds(30));
}

TEST_CASE("without a rate only a hurried pass runs, and it does not wait") {
  Pass pass({.rate_bytes = 0}, {}, {});
  CHECK(!pass.due_at());
  pass.hurry({}, 100 * mib);
  CHECK(time_of_pass(pass, 100 * mib) == base::Duration(0));
  CHECK(!pass.due_at());
}

TEST_CASE("the age and the progress of a pass outlast a restart") {
  Pass pass({}, {}, {base::seconds(500), true, 7 * mib});
  CHECK(pass.begin({}, 10 * mib));
  CHECK(pass.report({}).done_bytes == 7 * mib);
  CHECK(pass.report({base::seconds(5)}).age_seconds == 505);
  pass.end({base::seconds(5)});
  CHECK(pass.report({base::seconds(6)}).age_seconds == 1);
  CHECK(!pass.begin({base::seconds(6)}, 10 * mib));
}

}  // namespace whitewater::repair
