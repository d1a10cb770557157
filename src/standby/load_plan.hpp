// The steps that bring a standby's store to a snapshot of its source. The store may be empty, half loaded, or behind a compaction
// of the source. Both are read through before the first step, so a snapshot of another history changes nothing. Holds 80 bytes
// for each key in memory, and no value. Pure; any one thread. A snapshot that cannot be read leaves as base::FatalError.
#pragma once

#include <string>

#include "backup/input.hpp"
#include "kv/backend.hpp"
#include "standby/steps.hpp"

namespace whitewater::standby {

struct LoadOrder {
  kv::SourceMark mark;    // from before the snapshot; the plan fills in its revision
  std::string reason;     // see kv::BeginLoad
  kv::RecordId position;  // of the store, which `own` shows
  bool has_begun = false;
  std::string token_key;  // see add_user_changes
};

// Each step must be applied before the next is proposed.
[[nodiscard]] Answer<void> plan_load(const backup::History& snapshot, const kv::BackendView& own,
                                     const LoadOrder& order, const backup::Progress& progress, const TakeCommand& take);

}  // namespace whitewater::standby
