// What a member writes to its log before its replica exists: the log's beginning, the founding entry, and a new
// beginning behind an installed snapshot. Each returns when it is durable.
#pragma once

#include "server/disk.hpp"

namespace whitewater::server {

// Of the last of them; the replica counts on from here.
inline constexpr std::uint64_t log_tokens_used = 3;

// From here on the log of a new member has a beginning: a member that later finds it empty knows that it was lost.
net::Awaitable<void> begin_log(net::Executor executor, Disk* disk);
// Entry 1 is the configuration of the founders, the same bytes on each of them.
net::Awaitable<void> write_founding_entry(net::Executor executor, Disk* disk, core::Entry entry);
net::Awaitable<void> begin_log_behind_snapshot(net::Executor executor, Disk* disk);

}  // namespace whitewater::server
