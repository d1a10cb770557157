#include "options/memory_budget.hpp"

#include <algorithm>

namespace whitewater::options {
namespace {

constexpr std::uint64_t mib = 1UL << 20;
constexpr std::uint64_t plenty_bytes = 8192 * mib;

}  // namespace

MemoryBudget share_memory(std::uint64_t memory_bytes) {
  const std::uint64_t memory = memory_bytes == 0 ? plenty_bytes : std::max(memory_bytes, memory_bytes_min);
  const auto part = [&](std::uint64_t divisor, std::uint64_t bytes_max) {
    return std::min(memory / divisor, bytes_max);
  };
  MemoryBudget budget;
  budget.recent_changes_bytes = part(64, 32 * mib);
  budget.watch_response_bytes = std::min(memory / 32 * 3, 64 * mib);
  // Beyond its guaranteed bytes, each kind of client memory may use `pool_eighths` eighths of a shared pool. Requests
  // and responses get less of the pool than connections do, because they arrive in bursts and need extra memory while
  // they are copied.
  budget.bodies = {.guaranteed_bytes = part(32, 256 * mib), .pool_eighths = 4, .bytes_max = 1024 * mib};
  budget.answers = {.guaranteed_bytes = memory / 16, .pool_eighths = 4};
  budget.connections = {.guaranteed_bytes = memory / 16, .pool_eighths = 7};
  budget.events = {.guaranteed_bytes = memory / 64, .pool_eighths = 4};
  const std::uint64_t clients_bytes = memory / 8 * 3;
  budget.pool_bytes_min = clients_bytes - budget.recent_changes_bytes - budget.events.guaranteed_bytes -
                          budget.bodies.guaranteed_bytes - budget.answers.guaranteed_bytes -
                          budget.connections.guaranteed_bytes;
  budget.proposals_bytes = part(32, 64 * mib);
  budget.uncommitted_bytes = part(16, 64 * mib);
  budget.entry_cache_bytes = part(32, 64 * mib);
  budget.overlay_bytes = part(64, 64 * mib);
  budget.write_buffer_bytes = part(128, 8 * mib);
  budget.write_buffers = 6;
  // With 1 GiB or more, an eighth of the memory is set aside for process and allocator overhead. The overhead is
  // smaller than that, so half of the amount (`spare_bytes`, at most 4 GiB) goes to the store's cache.
  const bool is_large = memory >= 1024 * mib;
  const std::uint64_t spare_bytes = is_large ? part(16, 4096 * mib) : 0;
  const std::uint64_t cache_bytes = part(32, 8 * mib) + spare_bytes;
  budget.block_cache_bytes = std::min(cache_bytes / 4, 8 * mib);
  budget.record_cache_bytes = cache_bytes - budget.block_cache_bytes;
  budget.reserve_bytes = memory / (is_large ? 8 : 16) - spare_bytes;
  // A member with much memory keeps free pages longer. Pages that were returned to the system must be faulted in again,
  // and a busy member would pay that cost for each write buffer.
  budget.free_memory_time = base::seconds(is_large ? 5 : 1);
  const std::uint64_t log_bytes = budget.proposals_bytes + budget.uncommitted_bytes + budget.entry_cache_bytes;
  const std::uint64_t store_bytes =
      budget.overlay_bytes + cache_bytes + static_cast<std::uint64_t>(budget.write_buffers) * budget.write_buffer_bytes;
  budget.index_bytes = memory - clients_bytes - log_bytes - store_bytes - budget.reserve_bytes;
  return budget;
}

std::size_t pool_for_connections(const MemoryBudget& budget, std::size_t held_bytes) {
  const net::ShareTerms& terms = budget.connections;
  // Add a quarter, which is the headroom that net::ClientShare::has_spare_room() requires.
  const std::size_t share_bytes = held_bytes / 4 * 5;
  return (share_bytes - std::min(share_bytes, terms.guaranteed_bytes)) / terms.pool_eighths * 8;
}

MemoryDivision divide_memory(const MemoryBudget& budget, const MemoryDivision& before, std::size_t index_used_bytes,
                             std::size_t modest_connections_bytes) {
  const std::size_t lent = budget.pool_bytes(index_used_bytes);
  const std::size_t kept = std::clamp(pool_for_connections(budget, modest_connections_bytes), budget.pool_bytes_min,
                                      std::max(before.kept_pool_bytes, lent));
  // The key index can exceed its limit, because a member must apply every write that the other members have accepted.
  const std::size_t free = budget.pool_bytes_min + budget.index_bytes - std::min(index_used_bytes, budget.index_bytes);
  return {.pool_bytes = std::clamp(kept, lent, free),
          .index_bytes_max = budget.index_bytes - (kept - budget.pool_bytes_min),
          .kept_pool_bytes = kept};
}

std::string describe(const MemoryBudget& budget) {
  const auto size = [](std::size_t bytes) { return std::to_string(bytes / mib) + "MiB"; };
  return "request bodies " + size(budget.bodies.guaranteed_bytes) + ", answers " +
         size(budget.answers.guaranteed_bytes) + ", connections " + size(budget.connections.guaranteed_bytes) +
         ", events " + size(budget.events.guaranteed_bytes) + ", a pool for these of " + size(budget.pool_bytes_min) +
         " to " + size(budget.pool_bytes(0)) + ", changes for watches " + size(budget.recent_changes_bytes) +
         ", waiting writes " + size(budget.proposals_bytes) + ", uncommitted log " + size(budget.uncommitted_bytes) +
         ", log cache " + size(budget.entry_cache_bytes) + ", store " + size(budget.overlay_bytes) + " + " +
         std::to_string(budget.write_buffers) + " x " + size(budget.write_buffer_bytes) + ", cache " +
         size(budget.block_cache_bytes + budget.record_cache_bytes) + ", index " + size(budget.index_bytes) +
         ", reserve " + size(budget.reserve_bytes);
}

std::uint64_t fitting_connections(std::uint64_t memory_bytes, std::uint64_t open_files) {
  constexpr std::uint64_t connection_bytes = 16UL << 10;
  const MemoryBudget budget = share_memory(memory_bytes);
  return std::min(budget.connections.limit(budget.pool_bytes(0)) / connection_bytes, open_files / 2);
}

std::uint64_t default_network_threads(std::uint64_t cores, std::uint64_t memory_bytes) {
  // This many network threads are enough to saturate the replica's thread.
  constexpr std::uint64_t threads_max = 8;
  // Allow one network thread per 256 MiB, because each thread uses up to 3 MiB of the memory reserve.
  constexpr std::uint64_t memory_bytes_per_thread = 256 * mib;
  if (cores <= 2) return 0;
  return std::min(
      {cores / 2, threads_max, (memory_bytes == 0 ? plenty_bytes : memory_bytes) / memory_bytes_per_thread});
}

}  // namespace whitewater::options
