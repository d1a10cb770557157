// A Point is a position in the cluster's history, as a user types it in one of the forms below. The parser does no I/O:
// the current time and the time zone are passed in.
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
  // Returns the local time zone's UTC offset at the given time. It is positive east of UTC.
  std::function<std::chrono::seconds(Time)> offset_at;
};

// Parses a revision number such as "90210" or "90,210".
[[nodiscard]] std::optional<kv::Revision> parse_revision(std::string text);
// Parses a revision, a time or "end". On failure, returns an error message that is meant to follow the input text, such
// as "is in the future: ...".
[[nodiscard]] std::variant<Point, std::string> parse_point(std::string_view text, const LocalClock& clock);
// Formats `time` like "2026-03-01 14:05:00+01:00". It uses the time zone at the end of the user's input `typed`, or the
// local zone if there is none.
[[nodiscard]] std::string time_as_typed(Time time, std::string_view typed, const LocalClock& clock);

}  // namespace whitewater::undo
