// Divides a member's memory into budgets for the clients, the log, the store and the key index. There is also a reserve
// for the process itself, and a shared pool that client requests, responses and connections use when they exceed their
// own budgets. The functions do no I/O and may run on any thread.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>

#include "base/time.hpp"
#include "net/memory_pool.hpp"

namespace whitewater::options {

// The smallest supported memory limit. With a lower limit, caches and buffers are still sized as if the member had this
// much.
inline constexpr std::uint64_t memory_bytes_min = 128UL << 20;

struct MemoryBudget {
  net::ShareTerms bodies;       // The memory budget for requests that are being received or handled.
  net::ShareTerms answers;      // The memory budget for responses that are being built or sent.
  net::ShareTerms connections;  // The memory budget for client connections, streams and watches.
  // The memory budget for historical events and previous values that are being sent to watchers.
  net::ShareTerms events;
  // The minimum size of the pool of spare memory from which `bodies`, `answers`, `connections` and `events` may borrow.
  // The pool is larger while the store's key index does not use all of `index_bytes`.
  std::size_t pool_bytes_min = 0;
  // The size limit of one watch response, including previous values. A larger response is split into fragments.
  std::size_t watch_response_bytes = 0;
  std::size_t recent_changes_bytes = 0;  // The memory for the store's recent changes, which all watches share.
  std::size_t proposals_bytes = 0;       // The memory for writes of this member's clients that are waiting to commit.
  // The memory for uncommitted log entries. On a follower, it limits the entries that are not on disk yet.
  std::size_t uncommitted_bytes = 0;
  std::size_t entry_cache_bytes = 0;  // The memory for caching log entries that followers may need.
  std::size_t overlay_bytes = 0;  // The memory for changes that are applied but not yet written to the store's backend.
  std::size_t write_buffer_bytes = 0;  // The size of each of the store's write buffers.
  int write_buffers = 0;
  std::size_t block_cache_bytes = 0;  // The size of the block cache for the store's files.
  std::size_t record_cache_bytes = 0;
  std::size_t reserve_bytes = 0;       // The memory reserved for the process itself and for what the allocator retains.
  std::size_t index_bytes = 0;         // The memory for the key index, which gets all that the other shares leave.
  base::Duration free_memory_time{0};  // The delay before the allocator returns free memory to the system.

  // Returns how much spare memory clients may borrow: `pool_bytes_min` plus three quarters of the memory that the key
  // index does not use yet. One quarter is held back so that the index can grow without waiting for clients to release
  // memory.
  [[nodiscard]] std::size_t pool_bytes(std::size_t index_used_bytes) const {
    return pool_bytes_min + (index_bytes - std::min(index_used_bytes, index_bytes)) / 4 * 3;
  }
};

// Divides `memory_bytes` among the member's buffers, caches and clients. Above 4 GiB, the additional memory goes only
// to the clients, the record cache, the key index and the process's own overhead. Even a busy member cannot use larger
// log or write buffers. A value of 0 means that the amount is unknown, and is treated as plenty.
[[nodiscard]] MemoryBudget share_memory(std::uint64_t memory_bytes);

// The current split of memory between the store's key index and the shared pool for client requests, responses and
// connections.
struct MemoryDivision {
  std::size_t pool_bytes = 0;
  std::size_t index_bytes_max = 0;
  // The size below which the shared memory pool for clients (`pool_bytes`) does not shrink when the store's key index
  // grows.
  std::size_t kept_pool_bytes = 0;
};
// Client connections that exceed their own memory budget take the rest from a shared pool. Returns the pool size at
// which connections can hold `held_bytes` plus 25 % of headroom.
[[nodiscard]] std::size_t pool_for_connections(const MemoryBudget& budget, std::size_t held_bytes);
// Recomputes how memory is split between the store's key index and the shared pool for client requests, responses and
// connections. The pool gets memory that the index does not use yet, and normally shrinks as the index grows.
//
// The pool stays large enough for the existing small connections, which hold `modest_connections_bytes`. The index's
// limit is lowered to make up for that. Connections alone can never push the limit below the index's current size.
[[nodiscard]] MemoryDivision divide_memory(const MemoryBudget& budget, const MemoryDivision& before,
                                           std::size_t index_used_bytes, std::size_t modest_connections_bytes);

// Returns a summary of the budget for a log message, such as "request bodies 8MiB, answers 16MiB, ...".
[[nodiscard]] std::string describe(const MemoryBudget& budget);

// Returns how many client connections fit into the memory, up to half of the open-file limit. Returns 0 if `open_files`
// is 0, which means that the limit is unknown.
[[nodiscard]] std::uint64_t fitting_connections(std::uint64_t memory_bytes, std::uint64_t open_files);

// Returns the default number of network threads. It is at most half of the cores, because the replica's thread, the
// store's threads and the kernel need the rest. It is 0 with two cores or fewer.
[[nodiscard]] std::uint64_t default_network_threads(std::uint64_t cores, std::uint64_t memory_bytes);

// The highest value of the option max_request_bytes that is accepted without checking the member's memory. A request of
// this size fits even into the smallest supported memory, and into a log entry of every Whitewater version.
inline constexpr std::uint64_t ordinary_request_bytes_max = (2UL << 20) - (64UL << 10);
// If the option max_request_bytes exceeds ordinary_request_bytes_max, the member's memory must be at least this factor
// times max_request_bytes. Pending writes get 1/32 of the memory, so their queue then holds 1.5 requests of the maximum
// size.
inline constexpr std::uint64_t memory_bytes_per_request_byte = 48;

}  // namespace whitewater::options
