// Detects a store whose MVCC history keeps growing because nobody compacts it. `whitewater doctor` and the
// corresponding alert both use the result. The code does no I/O and may run on any thread.
#pragma once

#include <cstdint>

namespace whitewater::status {

struct History {
  std::int64_t revisions = 0;  // The number of revisions since the last compaction.
  std::uint64_t keys = 0;
  std::uint64_t bytes = 0;          // The size of the current keys and their history in the store.
  bool was_ever_compacted = false;  // True if a client or a member has ever compacted the store.
  // The time since the last compaction, or since this member's start if there has been none since.
  std::int64_t uncompacted_ms = 0;
  bool is_automatic = false;      // True if the members compact the history automatically.
  std::uint64_t index_bytes = 0;  // The memory that the index of the keys and their history takes.
  std::uint64_t index_bytes_max = UINT64_MAX;
};

// Returns true if the history keeps growing and nobody seems to compact it. Returns false if the store is small, if it
// consists mostly of current keys, if compaction is automatic, or if it was compacted within the last two days.
[[nodiscard]] bool is_unattended(const History& history);

}  // namespace whitewater::status
