// Translates the flags for which etcd accepts more values than Whitewater's options do: numbers, durations, the
// compaction retention, auth tokens and cipher suites. An unsupported value is replaced by the nearest safe one, with a
// warning. A value that etcd rejects too is passed on unchanged, so that `whitewater serve` rejects it. This code does
// no I/O.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>

#include "etcd/settings.hpp"
#include "etcd/translation.hpp"

namespace whitewater::etcd {

void add_values(const Settings& settings, Translation& out);
// Parses a duration in Go's syntax, which allows a leading sign.
[[nodiscard]] std::optional<std::chrono::nanoseconds> parse_go_duration(std::string_view text);

}  // namespace whitewater::etcd
