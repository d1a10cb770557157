// What recovery has found, as one line for the simulator's trace and for the report of a failed test.
#pragma once

#include <string>

#include "log/recovery.hpp"

namespace whitewater::log {

inline std::string describe(const RecoveredLog& log) {
  return "recovered{entries " + std::to_string(log.first_index.value) + ".." + std::to_string(log.last_index.value) +
         ", term " + std::to_string(log.hard_state.term.value) + ", vote " + base::to_hex(log.hard_state.vote) +
         ", batches " + std::to_string(log.batches) + ", segments " + std::to_string(log.live.size()) +
         ", torn bytes " + std::to_string(log.torn_bytes) + "}";
}

}  // namespace whitewater::log
