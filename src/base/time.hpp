// This file defines time as plain values. Code without I/O never reads a clock; the event loop that calls it passes in
// an Instant.
#pragma once

#include <chrono>
#include <compare>
#include <cstdint>

namespace whitewater::base {

using Duration = std::chrono::nanoseconds;
using std::chrono::microseconds;
using std::chrono::milliseconds;
using std::chrono::seconds;

// Converts `time`, which must not be negative, to milliseconds (rounded down) for reports and log lines.
[[nodiscard]] constexpr std::uint64_t whole_ms(Duration time) {
  return static_cast<std::uint64_t>(time / milliseconds(1));
}

// A point on one member's monotonic clock (CLOCK_BOOTTIME in the server, the simulator's clock in tests). Instants of
// two members are not comparable.
struct Instant {
  Duration since_start{0};

  constexpr auto operator<=>(const Instant&) const = default;
  constexpr Instant operator+(Duration d) const { return {since_start + d}; }
  constexpr Instant operator-(Duration d) const { return {since_start - d}; }
  constexpr Duration operator-(Instant other) const { return since_start - other.since_start; }
};

}  // namespace whitewater::base
