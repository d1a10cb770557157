#include "options/memory_budget.hpp"

#include <algorithm>

namespace whitewater::options {
namespace {

constexpr std::uint64_t mib = 1UL << 20;
// The largest answer on a machine with enough memory.
constexpr std::size_t answer_pairs_bytes_max = 64 * mib;
// The 16 MiB that a transaction may read, and room for other answers beside it.
constexpr std::size_t answers_bytes_min = 20 * mib;
constexpr std::uint64_t plenty_bytes = 8192 * mib;

}  // namespace

MemoryBudget share_memory(std::uint64_t memory_bytes) {
  const std::uint64_t memory = memory_bytes == 0 ? plenty_bytes : std::max(memory_bytes, memory_bytes_min);
  const auto part = [&](std::uint64_t divisor, std::uint64_t bytes_max) {
    return std::min(memory / divisor, bytes_max);
  };
  MemoryBudget budget;
  budget.bodies_bytes = part(16, 256 * mib);
  budget.recent_changes_bytes = part(64, 32 * mib);
  budget.events_bytes = memory / 64;
  budget.answers_bytes = std::max(memory / 8, answers_bytes_min);
  budget.answer_pairs_bytes = std::min(memory / 32 * 3, answer_pairs_bytes_max);
  const std::uint64_t clients_bytes = memory / 8 * 3;
  budget.connections_bytes =
      clients_bytes - budget.bodies_bytes - budget.recent_changes_bytes - budget.events_bytes - budget.answers_bytes;
  budget.proposals_bytes = part(32, 64 * mib);
  budget.uncommitted_bytes = part(16, 64 * mib);
  budget.entry_cache_bytes = part(32, 64 * mib);
  budget.overlay_bytes = part(64, 64 * mib);
  budget.write_buffer_bytes = part(128, 8 * mib);
  budget.write_buffers = 6;
  // A large member needs less of a reserve than its eighth, and gives the rest to the cache.
  const bool is_large = memory >= 1024 * mib;
  const std::uint64_t spare_bytes = is_large ? part(16, 128 * mib) : 0;
  const std::uint64_t cache_bytes = part(32, 8 * mib) + spare_bytes;
  budget.block_cache_bytes = std::min(cache_bytes / 4, 8 * mib);
  budget.record_cache_bytes = cache_bytes - budget.block_cache_bytes;
  budget.reserve_bytes = memory / (is_large ? 8 : 16) - spare_bytes;
  // Pages that were given back have to be faulted in again, which a busy member does for each write buffer.
  budget.free_memory_time = base::seconds(is_large ? 5 : 1);
  const std::uint64_t log_bytes = budget.proposals_bytes + budget.uncommitted_bytes + budget.entry_cache_bytes;
  const std::uint64_t store_bytes =
      budget.overlay_bytes + cache_bytes + static_cast<std::uint64_t>(budget.write_buffers) * budget.write_buffer_bytes;
  budget.index_bytes = memory - clients_bytes - log_bytes - store_bytes - budget.reserve_bytes;
  return budget;
}

std::string describe(const MemoryBudget& budget) {
  const auto size = [](std::size_t bytes) { return std::to_string(bytes / mib) + "MiB"; };
  return "request bodies " + size(budget.bodies_bytes) + ", answers " + size(budget.answers_bytes) +
         " (one: " + size(budget.answer_pairs_bytes) + " of pairs), changes for watches " +
         size(budget.recent_changes_bytes) + " + " + size(budget.events_bytes) + ", connections " +
         size(budget.connections_bytes) + ", waiting writes " + size(budget.proposals_bytes) + ", uncommitted log " +
         size(budget.uncommitted_bytes) + ", log cache " + size(budget.entry_cache_bytes) + ", store " +
         size(budget.overlay_bytes) + " + " + std::to_string(budget.write_buffers) + " x " +
         size(budget.write_buffer_bytes) + ", cache " + size(budget.block_cache_bytes + budget.record_cache_bytes) +
         ", index " + size(budget.index_bytes) + ", reserve " + size(budget.reserve_bytes);
}

std::uint64_t default_network_threads(std::uint64_t cores, std::uint64_t memory_bytes) {
  // So many keep the replica's thread busy.
  constexpr std::uint64_t threads_max = 8;
  // A thread takes up to 3 MiB of the reserve.
  constexpr std::uint64_t memory_bytes_per_thread = 256 * mib;
  if (cores <= 2) return 0;
  return std::min(
      {cores / 2, threads_max, (memory_bytes == 0 ? plenty_bytes : memory_bytes) / memory_bytes_per_thread});
}

}  // namespace whitewater::options
