// These functions download a snapshot of a standby's source cluster, either to load it into the store or to read its
// users. The snapshot is saved to an unnamed file on the store's volume, so nothing is left over after an error or a
// crash. The functions are called on the replica's thread, and the thread `standby-load` writes and reads the file.
#pragma once

#include <atomic>

#include "standby/actions.hpp"
#include "standby/loop/context.hpp"

namespace whitewater::standby {

// The progress of a snapshot download or load. Both the replica's thread and the worker thread write it. The three
// fields are updated separately, so they may be from different moments.
struct SnapshotWork {
  std::atomic<const char*> step = nullptr;  // The name of the current step, or null if no snapshot is being processed.
  std::atomic<std::uint64_t> done_bytes = 0;
  std::atomic<std::uint64_t> total_bytes = 0;
};

net::Awaitable<Answer<void>> load_source(const MemberContext* context, base::Term term, action::Load load,
                                         SnapshotWork* work);
net::Awaitable<Answer<FetchedUsers>> fetch_users(const MemberContext* context, SnapshotWork* work);

}  // namespace whitewater::standby
