// Which slow requests are described, and how.
#include "status/slow_requests.hpp"

#include "catch.hpp"

namespace whitewater::status {
namespace {

constexpr base::Instant morning{base::seconds(100)};

std::string field_of(const base::LogLine& line, std::string_view key) {
  const auto found = std::ranges::find(line.fields, key, &base::LogField::key);
  return found != line.fields.end() ? found->value : "absent";
}

TEST_CASE("S208: a flood of slow requests gets one line a second, which counts the others") {
  RecentSlowRequests recent;
  std::vector<base::LogLine> lines;
  for (int ms = 0; ms < 10'000; ++ms) {
    const base::Instant now = morning + base::milliseconds(ms);
    if (recent.on_slow_request(now))
      lines.push_back(recent.add(now, {.request_bytes = static_cast<std::uint64_t>(ms)}));
  }
  CHECK(recent.count() == 10'000);
  REQUIRE(lines.size() == RecentSlowRequests::burst_count + 9);
  CHECK(field_of(lines.front(), "skipped") == "absent");
  CHECK(field_of(lines.back(), "skipped") == "999");

  const std::vector<SlowRequest> latest = recent.latest(morning + base::seconds(10));
  REQUIRE(latest.size() == RecentSlowRequests::kept_max);
  CHECK(latest.front().request_bytes == 9000);
  CHECK(latest.front().age_ms == 1000);
  CHECK(recent.latest(morning + base::seconds(4000)).empty());
}

TEST_CASE("a slow request's line has each stage, and a client's name as text") {
  const SlowRequest request{.client = "a\nb", .total_us = 250'040, .stages = {{"queue", 40}, {"commit", 250'000}}};
  const base::LogLine line = to_log_line(request, 0);
  CHECK(field_of(line, "client") == "a\\x0ab");
  CHECK(field_of(line, "total_ms") == "250.0");
  CHECK(field_of(line, "queue_ms") == "0.0");
  CHECK(field_of(line, "commit_ms") == "250.0");
  CHECK(parse_slow_requests(encode_slow_requests({request})).value().at(0).stages.at(1).us == 250'000);
  CHECK_FALSE(parse_slow_requests("[{").has_value());
}

TEST_CASE("the commit is named as the longest stage only if neither the disk nor the others explain it") {
  const auto longest = [](std::int64_t log_write_us, std::int64_t replicate_us) {
    const SlowRequest request{.stages = {{"log_write", log_write_us}, {"replicate", replicate_us}, {"commit", 300}}};
    return longest_stage(request)->stage;
  };
  CHECK(longest(290, 10) == "log_write");
  CHECK(longest(10, 290) == "replicate");
  CHECK(longest(10, 10) == "commit");
  CHECK(longest_stage({}) == nullptr);
}

}  // namespace
}  // namespace whitewater::status
