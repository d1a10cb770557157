// Computes the commands that bring a standby's store to the state of a snapshot of its source. The store may be empty,
// partly loaded, or so far behind that the source has compacted the missing revisions. The snapshot and the store are
// both read completely before the first command, so a snapshot with a different history changes nothing.
//
// The plan holds 80 bytes of memory for each key, and no values. It does no I/O of its own, and runs on any one thread.
// It throws base::FatalError if the snapshot cannot be read.
#pragma once

#include <string>

#include "backup/input.hpp"
#include "kv/backend.hpp"
#include "standby/steps.hpp"

namespace whitewater::standby {

struct LoadOrder {
  // The source's cluster id and Raft index from before the snapshot was taken. The plan fills in the revision.
  kv::SourceMark mark;
  std::string reason;  // Why the standby loads a snapshot again. See kv::BeginLoad.
  // The store's position (kv::Store::position()) in the view that is passed to plan_load() as `own`.
  kv::RecordId position;
  bool has_begun = false;
  // The secret for signing tokens, which is used if the load enables auth. See add_user_changes().
  std::string token_key;
};

// Passes the commands that load `snapshot` to `take`, in order. Each command must be applied before the next is
// proposed.
[[nodiscard]] Answer<void> plan_load(const backup::History& snapshot, const kv::BackendView& own,
                                     const LoadOrder& order, const backup::Progress& progress, const TakeCommand& take);

}  // namespace whitewater::standby
