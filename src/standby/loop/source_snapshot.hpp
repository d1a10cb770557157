// The two actions that need the source's snapshot. It is saved into a file without a name on the store's volume, which is gone
// however the action ends. The thread `standby-load` writes and reads it. Called on the replica's thread.
#pragma once

#include <atomic>

#include "standby/actions.hpp"
#include "standby/loop/context.hpp"

namespace whitewater::standby {

// Written by either thread. The three need not be of the same moment.
struct SnapshotWork {
  std::atomic<const char*> step = nullptr;  // null: there is none
  std::atomic<std::uint64_t> done_bytes = 0;
  std::atomic<std::uint64_t> total_bytes = 0;
};

net::Awaitable<Answer<void>> load_source(const MemberContext* context, base::Term term, action::Load load,
                                         SnapshotWork* work);
net::Awaitable<Answer<FetchedUsers>> fetch_users(const MemberContext* context, SnapshotWork* work);

}  // namespace whitewater::standby
