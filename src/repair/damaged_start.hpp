// What a start makes of a store and a log that do not fit together, or of which one is damaged. Pure values; used by the
// server's start and the simulator's.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "log/recovery.hpp"
#include "repair/surveys.hpp"

namespace whitewater::repair {

// A store that did not open, that the log does not reach back to, or that was found to differ before the start.
struct DamagedStore {
  std::string sentence;
  StoreState state = StoreState::none;
  std::shared_ptr<const kv::Remains> remains{};  // only if it is holed
  std::uint64_t size_bytes = 0;
};

// `remains` may be null.
[[nodiscard]] DamagedStore damaged_store(std::string sentence, std::shared_ptr<const kv::Remains> remains, bool differs,
                                         std::uint64_t size_bytes);

enum class Fit : std::uint8_t {
  fits,
  store_is_ahead,   // the log has lost its end, and perhaps a vote with it
  store_is_behind,  // the log begins later
};
[[nodiscard]] Fit fit_of(const log::RecoveredLog& log, Index stored, const std::optional<core::TermRun>& installed);

// What the notes say that this member has acknowledged; index zero: nothing.
[[nodiscard]] EntryId own_note(NodeId self, const std::vector<core::Acknowledged>& acknowledged);
// For a member whose store is damaged: the newest entry of its log that is known to be committed. The replica begins there,
// so that it need not hold a long log in memory.
[[nodiscard]] Index committed_at_start(const log::RecoveredLog& log, Index stored, EntryId noted);

}  // namespace whitewater::repair
