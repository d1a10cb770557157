#include "undo/point.hpp"

#include "backup/catalog.hpp"
#include "catch.hpp"

namespace whitewater::undo {
namespace {

using namespace std::chrono_literals;

Time utc(std::string_view text) { return backup::parse_time(text).value(); }

// In Berlin.
std::string meaning_of(std::string_view text, std::string_view now = "2026-03-10T13:30Z") {
  const auto offset_at = [](Time time) -> std::chrono::seconds {
    return time >= utc("2026-03-29T01:00Z") && time < utc("2026-10-25T01:00Z") ? 2h : 1h;
  };
  const auto parsed = parse_point(text, {utc(now), offset_at});
  if (const auto* problem = std::get_if<std::string>(&parsed)) return problem->substr(0, problem->find(':'));
  const auto& point = std::get<Point>(parsed);
  if (const auto* time = std::get_if<Time>(&point)) return backup::format_time(*time).substr(5, 14);
  return point == Point(EndOfBackup{}) ? "end" : std::to_string(std::get<kv::Revision>(point));
}

}  // namespace

TEST_CASE("a point is read as people type it") {
  const auto [text, meaning] = GENERATE(table<std::string, std::string>({
      {"90210", "90210"},
      {" 90,210\r\n", "90210"},
      {"END", "end"},
      {"10m", "03-10T13:20:00"},
      {"10M", "03-10T13:20:00"},
      {"10 minutes ago", "03-10T13:20:00"},
      {"1h30m", "03-10T12:00:00"},
      {"1.5h ago", "03-10T12:00:00"},
      {"2d", "03-08T13:30:00"},
      {"1 day 2 hours ago", "03-09T11:30:00"},
      {"14:05", "03-10T13:05:00"},
      {"9:05:07", "03-10T08:05:07"},
      {"yesterday 15:00", "03-09T14:00:00"},
      {"13:05Z", "03-10T13:05:00"},
      {"13:05 UTC", "03-10T13:05:00"},
      {"01:00+12:00", "03-10T13:00:00"},
      {"yesterday 14:05", "03-09T13:05:00"},
      {"2026-03-01", "02-28T23:00:00"},
      {"2026-03-01 14:05", "03-01T13:05:00"},
      {"2026-03-01T14:05:00.250Z", "03-01T14:05:00"},
      {"2026-03-01T14:05-05:00", "03-01T19:05:00"},
  }));
  CAPTURE(text);
  CHECK(meaning_of(text) == meaning);
}

TEST_CASE("S147: a point that could mean two things, or nothing, is refused") {
  for (const char* text : {"", "soon", "1,5", ",123", "-5", "-10m", "10k", "d", "25:00", "14.05", "2026-02-30",
                           "01/03/2026", "99999999999999999999", "70000d", "10 ago"}) {
    CAPTURE(text);
    CHECK(meaning_of(text) == "is no point");
  }
  CHECK(meaning_of("0") == "is no revision");
  for (const char* text : {"today 15:00", "15:00", "14:05Z", "23:55", "09:00-05:00"})
    CHECK(meaning_of(text) == "is in the future");
  CHECK(meaning_of("2026-03-29 02:30", "2026-11-01T00:00Z") == "falls into a change of the clocks");
  CHECK(meaning_of("02:30", "2026-10-25T05:00Z") == "falls into a change of the clocks");
  CHECK(meaning_of("01:30", "2026-10-25T05:00Z") == "10-24T23:30:00");
}

TEST_CASE("a time is shown in the zone that was typed") {
  const LocalClock berlin{utc("2026-03-10T13:30Z"), [](Time) { return 1h; }};
  const Time time = utc("2026-03-10T01:05:07Z");
  CHECK(time_as_typed(time, "10m", berlin) == "2026-03-10 02:05:07+01:00");
  CHECK(time_as_typed(time, "2026-03-10 02:05", berlin) == "2026-03-10 02:05:07+01:00");
  CHECK(time_as_typed(time, "01:05 UTC", berlin) == "2026-03-10 01:05:07+00:00");
  CHECK(time_as_typed(time, "2026-03-09T21:35-03:30", berlin) == "2026-03-09 21:35:07-03:30");
}

}  // namespace whitewater::undo
