// Point: a place in the history as people type it. Pure; the clock and the time zone come in as arguments.
//
//   90210, 90,210                                  a revision
//   10m, 1h30m, 2d, 10 minutes ago                 a time before now
//   14:05, yesterday 14:05:30, 2026-03-01 14:05    local time, unless Z, UTC or an offset follows; without a day it is today
//   end                                            the newest state of the backup
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <string_view>
#include <variant>

#include "backup/increment.hpp"

namespace whitewater::undo {

using backup::Time;

struct EndOfBackup {
  bool operator==(const EndOfBackup&) const = default;
};
using Point = std::variant<kv::Revision, Time, EndOfBackup>;

struct LocalClock {
  Time now;
  std::function<std::chrono::seconds(Time)> offset_at;  // of the local zone, east of UTC
};

// Reads "90210" or "90,210".
[[nodiscard]] std::optional<kv::Revision> parse_revision(std::string text);
// A point, or why the text is none. The reason continues a sentence that begins with the text.
[[nodiscard]] std::variant<Point, std::string> parse_point(std::string_view text, const LocalClock& clock);
// Returns "2026-03-01 14:05:00+01:00", in the zone that `typed` ends with, or else in the local one.
[[nodiscard]] std::string time_as_typed(Time time, std::string_view typed, const LocalClock& clock);

}  // namespace whitewater::undo
