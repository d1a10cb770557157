// Helps a starting member to decide what to do if its store and its log do not match, or if either is damaged. The code
// does no I/O. Both the server and the simulator use it at startup.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "log/recovery.hpp"
#include "repair/surveys.hpp"

namespace whitewater::repair {

// A store that cannot be used at startup. Either it failed to open, or the log does not reach back to it, or it was
// found to differ from the majority before the restart.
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
  store_is_ahead,   // The store is ahead of the log. The log has lost its end, and perhaps a vote with it.
  store_is_behind,  // The log starts after the store's last entry, and leaves a gap.
};
[[nodiscard]] Fit fit_of(const log::RecoveredLog& log, Index stored, const std::optional<core::TermRun>& installed);

// Returns the newest entry that this member has acknowledged according to its stored record of acknowledgements. The
// index is zero if there is none.
[[nodiscard]] EntryId own_note(NodeId self, const std::vector<core::Acknowledged>& acknowledged);
// Returns the index of the newest log entry that is known to be committed. A member with a damaged store tells its Raft
// core at startup that everything up to this index is applied. The core keeps all unapplied entries in memory, and
// would otherwise have to load the whole log.
[[nodiscard]] Index committed_at_start(const log::RecoveredLog& log, Index stored, EntryId noted);

}  // namespace whitewater::repair
