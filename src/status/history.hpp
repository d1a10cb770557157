// Whether somebody takes care of the history that a store keeps: for `whitewater doctor` and for the alert of the same
// thing. Pure, any thread.
#pragma once

#include <cstdint>

namespace whitewater::status {

struct History {
  std::int64_t revisions = 0;  // since the last compaction
  std::uint64_t keys = 0;
  std::uint64_t bytes = 0;          // of keys and history
  bool was_ever_compacted = false;  // by a client or a member
  std::int64_t uncompacted_ms = 0;  // since the last compaction, or since this member's start
  bool is_automatic = false;        // the members compact
  std::uint64_t index_bytes = 0;    // what keys and history take in memory
  std::uint64_t index_bytes_max = UINT64_MAX;
};

// The history grows, and nobody seems to compact it. Not so while the store is small, or most of it are the keys
// themselves, or somebody compacts every other day.
[[nodiscard]] bool is_unattended(const History& history);

}  // namespace whitewater::status
