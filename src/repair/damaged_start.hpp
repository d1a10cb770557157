// Helps a starting member to decide what to do if its store and its log do not match, or if either is damaged. The code
// does no I/O. Both the server and the simulator use it at startup.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "log/recovery.hpp"
#include "repair/surveys.hpp"

namespace whitewater::repair {

// A store that cannot be used at startup, for one of three reasons:
// - It failed to open.
// - Entries are missing between the store's applied index and the start of the Raft log.
// - A check before the restart found that its data differs from the majority's.
struct DamagedStore {
  std::string sentence;
  StoreState state = StoreState::none;
  // The part of the store that is still readable. It is set only if `state` is StoreState::holed.
  std::shared_ptr<const kv::Remains> remains{};
  std::uint64_t size_bytes = 0;
};

// Builds a DamagedStore and chooses its `state`. Pass true for `differs` if the store is known to differ from the
// majority's. `remains` is the part of the store that is still readable, or null if there is none.
[[nodiscard]] DamagedStore damaged_store(std::string sentence, std::shared_ptr<const kv::Remains> remains, bool differs,
                                         std::uint64_t size_bytes);

enum class Fit : std::uint8_t {
  fits,
  // The store has applied entries that the log lacks. So the log has lost its newest writes, which may include a Raft
  // vote.
  store_is_ahead,
  store_is_behind,  // The log starts after the store's last entry, and leaves a gap.
};
[[nodiscard]] Fit fit_of(const log::RecoveredLog& log, Index stored, const std::optional<core::TermRun>& installed);

// Returns the newest entry that this member has acknowledged according to its stored record of acknowledgements. The
// index is zero if there is none.
[[nodiscard]] EntryId own_note(NodeId self, const std::vector<core::Acknowledged>& acknowledged);
// Returns the index of the newest log entry that is known to be committed. A member with a damaged store starts its
// Raft core with this as the applied index. The core keeps unapplied entries in memory, so a lower index could make it
// load the whole log.
[[nodiscard]] Index committed_at_start(const log::RecoveredLog& log, Index stored, EntryId noted);

}  // namespace whitewater::repair
