// Converts between a repair::Pass, which tracks a scrub or a store comparison by the member's monotonic clock, and its
// saved state on disk (runtime::PassNote), which uses wall-clock time.
#pragma once

#include <algorithm>
#include <cstdlib>

#include "repair/pass.hpp"
#include "runtime/repair_notes.hpp"
#include "server/context.hpp"

namespace whitewater::server {

[[nodiscard]] inline repair::PaceOptions pace_of(const options::Options& options) {
  return {.rate_bytes = options.scrub_rate_bytes, .interval = base::milliseconds(options.scrub_interval_ms)};
}

[[nodiscard]] inline repair::PassStart start_of(const runtime::PassNote& note) {
  constexpr std::int64_t age_seconds_max = 10L * 365 * 86400;
  const std::int64_t age = note.ended_unix_s <= 0 ? 0 : unix_ms_now() / 1000 - note.ended_unix_s;
  return {base::seconds(std::clamp<std::int64_t>(age, 0, age_seconds_max)), note.has_ever_ended,
          note.is_running ? std::optional(note.done_bytes) : std::nullopt};
}

// Returns the progress of a scrub or a store comparison in the form that is saved on disk. `major` and `minor` encode
// the position at which it resumes after a restart, and `before` is what was saved last.
//
// The saved time of the last completed run changes only in steps of at least a minute. Otherwise rounding and frequent
// runs would keep rewriting the file, and an idle disk would not stay idle.
[[nodiscard]] inline runtime::PassNote note_of(const repair::Pass& pass, const runtime::PassNote& before,
                                               std::uint64_t major, std::uint64_t minor) {
  constexpr std::int64_t precision_seconds = 60;
  const repair::PassReport report = pass.report(net::now());
  if (report.number == 0 && before.ended_unix_s != 0) return before;
  runtime::PassNote note{unix_ms_now() / 1000 - static_cast<std::int64_t>(report.age_seconds), report.has_ever_ended};
  const bool is_close = std::abs(note.ended_unix_s - before.ended_unix_s) < precision_seconds;
  if (is_close && note.has_ever_ended == before.has_ever_ended) note.ended_unix_s = before.ended_unix_s;
  if (report.is_running) note = {note.ended_unix_s, note.has_ever_ended, true, report.done_bytes, major, minor};
  return note;
}

}  // namespace whitewater::server
