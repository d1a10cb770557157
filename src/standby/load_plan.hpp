// Computes the commands that bring a standby's store to the state of a snapshot of its source cluster. The store may be
// empty, partly loaded, or so far behind that the source has compacted the missing revisions. The snapshot is compared
// with the whole store before the first command is produced. If their histories have diverged, the load therefore fails
// without changing the store.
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
  // The id and Raft index of the standby's source cluster, read before its snapshot was taken. `mark.revision` is
  // ignored, because plan_load() takes the revision from the snapshot.
  kv::SourceMark mark;
  // Why replication by watch could not continue, so that a new snapshot is needed. It is empty for the first snapshot.
  std::string reason;
  // The id of the last record in the standby's store (kv::Store::position()). It must describe the same state of the
  // store as the argument `own` of plan_load().
  kv::RecordId position;
  bool has_begun = false;
  // The secret for signing auth tokens, which is used if loading the snapshot enables auth in the standby. See
  // add_user_changes().
  std::string token_key;
};

// Passes the commands that load `snapshot` to `take`, in order. Each command must be applied before the next is
// proposed.
[[nodiscard]] Answer<void> plan_load(const backup::History& snapshot, const kv::BackendView& own,
                                     const LoadOrder& order, const backup::Progress& progress, const TakeCommand& take);

}  // namespace whitewater::standby
