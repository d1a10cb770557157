// recover_without_spares(): recovery that damage to free and released segments does not stop. It reads such a file as
// if it had been made anew, and accepts the result only if the log provably needs nothing of it. Pure, and changes
// nothing: the caller makes the files anew before the planner uses them. On the thread that opens the log.
#pragma once

#include <optional>
#include <vector>

#include "log/recovery.hpp"

namespace whitewater::log {

struct SpareRecovery {
  RecoveryResult result;
  std::vector<Slot> damaged;                     // with a log: the files to be made anew
  std::optional<RecoveryRefusal> first_refusal;  // what recovery said of one of them that was not `lost`
};

// `lost` are the slots whose files are known to be missing or of the wrong size.
[[nodiscard]] SpareRecovery recover_without_spares(LogImage& image, const RecoveryOptions& options,
                                                   std::vector<Slot> lost);

}  // namespace whitewater::log
