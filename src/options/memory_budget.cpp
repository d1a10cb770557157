#include "options/memory_budget.hpp"

#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <limits>
#include <optional>

namespace whitewater::options {
namespace {

constexpr std::uint64_t mib = 1UL << 20;
// The largest answer on a machine with enough memory.
constexpr std::size_t answer_pairs_bytes_max = 64 * mib;
// The 16 MiB that a transaction may read, and room for other answers beside it.
constexpr std::size_t answers_bytes_min = 20 * mib;
constexpr std::uint64_t plenty_bytes = 8192 * mib;

// A version-1 group without a limit reports almost 2^63, a version-2 group "max", which is not a number.
std::optional<std::uint64_t> read_limit(const std::string& path) {
  std::ifstream file(path);
  std::uint64_t bytes = 0;
  return file >> bytes ? std::optional(bytes) : std::nullopt;
}

// The smallest limit of the group and its parents. Inside a container the path may be the one that the host sees, and
// its folders do not exist here; then the container's own group is the root of the mount.
std::uint64_t smallest_limit(const std::string& mount, std::string group, const std::string& file) {
  std::uint64_t smallest = std::numeric_limits<std::uint64_t>::max();
  while (true) {
    while (group.ends_with('/')) group.pop_back();
    smallest = std::min(smallest, read_limit(mount + group + "/" + file).value_or(smallest));
    if (group.empty()) return smallest;
    group.erase(group.rfind('/') == std::string::npos ? 0 : group.rfind('/'));
  }
}

// "4:cpu,memory:/path": whether the group has this controller.
bool has_controller(std::string_view controllers, std::string_view name) {
  while (true) {
    const std::size_t comma = controllers.find(',');
    if (controllers.substr(0, comma) == name) return true;
    if (comma == std::string_view::npos) return false;
    controllers.remove_prefix(comma + 1);
  }
}

std::uint64_t machine_memory() {
  const long pages = ::sysconf(_SC_PHYS_PAGES);
  const long page_bytes = ::sysconf(_SC_PAGESIZE);
  if (pages <= 0 || page_bytes <= 0) return std::numeric_limits<std::uint64_t>::max();
  return static_cast<std::uint64_t>(pages) * static_cast<std::uint64_t>(page_bytes);
}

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

std::uint64_t find_memory_limit(const std::string& root) {
  std::uint64_t limit = machine_memory();
  std::ifstream groups(root + "/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    const std::size_t first = line.find(':');
    const std::size_t second = first == std::string::npos ? first : line.find(':', first + 1);
    if (second == std::string::npos) continue;
    const std::string_view controllers = std::string_view(line).substr(first + 1, second - first - 1);
    const std::string group = line.substr(second + 1);
    if (controllers.empty()) limit = std::min(limit, smallest_limit(root + "/sys/fs/cgroup", group, "memory.max"));
    if (has_controller(controllers, "memory")) {
      limit = std::min(limit, smallest_limit(root + "/sys/fs/cgroup/memory", group, "memory.limit_in_bytes"));
    }
  }
  return std::max(limit / mib, std::uint64_t{1}) * mib;
}

}  // namespace whitewater::options
