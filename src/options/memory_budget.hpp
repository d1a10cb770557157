// How a member divides the memory that it may use: what clients, the log, the store and the index of the keys may
// each hold. The shares, the pool from which the clients borrow, and a reserve for the process add up to the memory.
// Pure; any thread.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>

#include "base/time.hpp"
#include "net/memory_pool.hpp"

namespace whitewater::options {

// The smallest container that is supported. With less memory the shares are the same as with this much.
inline constexpr std::uint64_t memory_bytes_min = 128UL << 20;

struct MemoryBudget {
  net::ShareTerms bodies;                // requests that are being received or handled
  net::ShareTerms answers;               // answers that are being made or sent
  net::ShareTerms connections;           // clients' connections, streams and watches
  net::ShareTerms events;                // older changes and previous values on their way to watchers
  std::size_t pool_bytes_min = 0;        // for these four, while the index is full
  std::size_t watch_response_bytes = 0;  // with previous values; a longer one comes in fragments
  std::size_t recent_changes_bytes = 0;  // of the store, for all watches together
  std::size_t proposals_bytes = 0;       // own clients' writes that wait for commit
  std::size_t uncommitted_bytes = 0;     // of the log; on a follower, what its disk does not hold yet
  std::size_t entry_cache_bytes = 0;     // of the log, for followers
  std::size_t overlay_bytes = 0;         // applied and not yet in the store's backend
  std::size_t write_buffer_bytes = 0;    // one of write_buffers
  int write_buffers = 0;
  std::size_t block_cache_bytes = 0;  // of the store's files
  std::size_t record_cache_bytes = 0;
  std::size_t reserve_bytes = 0;       // the process itself, and what the allocator keeps
  std::size_t index_bytes = 0;         // of the keys: all that is left
  base::Duration free_memory_time{0};  // until the allocator has given free memory back to the system

  // The index lends most of what it does not use. The rest lets it grow until the clients have given memory back.
  [[nodiscard]] std::size_t pool_bytes(std::size_t index_used_bytes) const {
    return pool_bytes_min + (index_bytes - std::min(index_used_bytes, index_bytes)) / 4 * 3;
  }
};

// Every share is a part of `memory_bytes`. From 4 GiB on only the clients' shares, the reserve and the index
// grow, because a busy member cannot use more of the others. 0: not known, treated as plenty.
[[nodiscard]] MemoryBudget share_memory(std::uint64_t memory_bytes);

// How the index and the pool share their memory at one moment.
struct MemoryDivision {
  std::size_t pool_bytes = 0;
  std::size_t index_bytes_max = 0;
  std::size_t kept_pool_bytes = 0;  // so much of the pool the index does not take back
};
// The pool with which connections that hold so much still have room to spare.
[[nodiscard]] std::size_t pool_for_connections(const MemoryBudget& budget, std::size_t held_bytes);
// A growing index does not take back what modest connections need: it is full earlier instead. Connections get no more than the
// index has lent already, so they alone never fill it.
[[nodiscard]] MemoryDivision divide_memory(const MemoryBudget& budget, const MemoryDivision& before,
                                           std::size_t index_used_bytes, std::size_t modest_connections_bytes);

// "request bodies 8MiB, answers 16MiB, ...": for the log.
[[nodiscard]] std::string describe(const MemoryBudget& budget);

// As many as the memory holds, and half of the files that may be open. 0: that number is not known.
[[nodiscard]] std::uint64_t fitting_connections(std::uint64_t memory_bytes, std::uint64_t open_files);

// Half of the cores, because the replica's thread, the store's threads and the kernel need the others. None up to two cores.
[[nodiscard]] std::uint64_t default_network_threads(std::uint64_t cores, std::uint64_t memory_bytes);

// The largest max_request_bytes that any member has the memory for, and that fits an entry of any version.
inline constexpr std::uint64_t ordinary_request_bytes_max = (2UL << 20) - (64UL << 10);
// For a larger one. The share of waiting writes then holds one such request, and half as much of others.
inline constexpr std::uint64_t memory_bytes_per_request_byte = 48;

}  // namespace whitewater::options
