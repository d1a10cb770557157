// recover_without_spares() is a variant of recover() that tolerates damage to free and released segment files. It
// treats such a file as if it were filled with zeros, and accepts the result only if the log provably needs nothing
// from the file. It changes nothing, so the caller must recreate those files before the planner uses them. It reads
// only through LogImage, and runs on the thread that opens the log.
#pragma once

#include <optional>
#include <vector>

#include "log/recovery.hpp"

namespace whitewater::log {

struct SpareRecovery {
  RecoveryResult result;
  std::vector<Slot> damaged;  // If recovery succeeded, the damaged files that the caller must recreate.
  // The error from the first failed attempt at recovery, if there was one. It describes the damage for the operator.
  std::optional<RecoveryRefusal> first_refusal;
};

// Recovers the log while ignoring damage to segment files that it does not need. `lost` lists the slots whose files are
// known to be missing or to have the wrong size.
[[nodiscard]] SpareRecovery recover_without_spares(LogImage& image, const RecoveryOptions& options,
                                                   std::vector<Slot> lost);

}  // namespace whitewater::log
