// The samples of a member's load.
#include "status/activity.hpp"

#include <array>
#include <utility>

#include "catch.hpp"

using namespace whitewater;

namespace {

struct Sampled {
  Sampled() { take(); }
  const status::Sample* take(base::Duration after = status::sample_interval) {
    now = now + after;
    activity.take_sample(now, std::array{&std::as_const(stage)});
    return activity.samples().empty() ? nullptr : &activity.samples().back();
  }

  status::Activity activity;
  status::Histogram stage{{0.001, 0.002, 0.1}};
  base::Instant now;
};

}  // namespace

TEST_CASE("a sample holds what happened since the one before, and its real length") {
  Sampled sampled;
  CHECK(sampled.activity.samples().empty());
  for (int i = 0; i < 1000; ++i) sampled.stage.record(0.05);
  sampled.activity.on_call(&status::CallCounts::reads);
  sampled.activity.on_failure();
  CHECK(sampled.take()->failures == 1);

  for (int i = 0; i < 100; ++i) sampled.stage.record(0.0015);
  sampled.activity.on_call(&status::CallCounts::writes);
  const status::Sample* sample = sampled.take(base::seconds(40));
  CHECK(sample->length == base::seconds(40));
  CHECK(sample->calls.writes == 1);
  CHECK(sample->calls.reads == 0);
  CHECK(sample->failures == 0);
  CHECK(sample->stages[0].p50_us == 1500);
  CHECK(sample->stages[0].p99_us == 1990);
}

TEST_CASE("a stage without a write has no latency, and one beyond the buckets has their last bound") {
  Sampled sampled;
  CHECK(sampled.take()->stages[0].p99_us == 0);
  sampled.stage.record(60);
  CHECK(sampled.take()->stages[0].p50_us == 100'000);
}

TEST_CASE("only the newest samples are kept") {
  Sampled sampled;
  for (std::size_t i = 0; i < 3 * status::samples_max; ++i) sampled.take();
  CHECK(sampled.activity.samples().size() == status::samples_max);
  CHECK(sampled.activity.samples().back().end == sampled.now);
}
