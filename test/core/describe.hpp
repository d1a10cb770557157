// Raft's entries and messages and a follower's progress as one line each, for transcripts and the simulator's trace.
#pragma once

#include <string>

#include "core/messages.hpp"
#include "core/progress.hpp"

namespace whitewater::core {

[[nodiscard]] std::string describe(EntryType type);
[[nodiscard]] std::string describe(const Entry& entry);
[[nodiscard]] std::string describe(const ConfigurationChange& change);
[[nodiscard]] std::string describe(const Message& message);
[[nodiscard]] std::string describe(const Progress& progress);

}  // namespace whitewater::core
