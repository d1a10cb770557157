// The flags of which etcd takes more values than the options do: numbers, times, the retention, tokens and cipher suites.
// Each such value gets its nearest safe reading, with a warning. What etcd refuses too is passed on to be refused. Pure.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>

#include "etcd/settings.hpp"
#include "etcd/translation.hpp"

namespace whitewater::etcd {

void add_values(const Settings& settings, Translation& out);
// With a sign, which Go allows.
[[nodiscard]] std::optional<std::chrono::nanoseconds> parse_go_duration(std::string_view text);

}  // namespace whitewater::etcd
