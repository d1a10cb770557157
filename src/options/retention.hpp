// Parses how much history automatic compaction keeps, from the options auto_compaction_mode and
// auto_compaction_retention. The units are the same as in etcd. This file does no I/O.
#pragma once

#include <cstdint>
#include <optional>

#include "base/time.hpp"
#include "options/options.hpp"

namespace whitewater::options {

// The amount of history that automatic compaction keeps. If both fields are zero, automatic compaction is off.
struct Retention {
  base::Duration time{0};
  std::int64_t revisions = 0;
  bool operator==(const Retention&) const = default;
};

// The longest allowed retention. It is limited because the compactor keeps one sampled revision in memory for every six
// minutes of retention.
inline constexpr std::int64_t retention_hours_max = 100'000;

// Parses auto_compaction_retention. Returns nullopt if it is not valid for the configured compaction mode.
[[nodiscard]] std::optional<Retention> retention_of(const Options& options);

}  // namespace whitewater::options
