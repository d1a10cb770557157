// How much room the volume of a folder has, how much of it is to stay free, and what a member sets aside for its next
// starts. Asks the kernel; no state, any thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <string>

namespace whitewater::log {

// The reserve is for the store: on a full disk it can neither flush nor compact, so it frees no space and keeps
// everything in memory. A member therefore takes no new data from its own clients while less than the reserve is free,
// and the log stops growing at twice the reserve.
struct VolumeSpace {
  std::uint64_t free_bytes = std::numeric_limits<std::uint64_t>::max();  // where it is not known
  std::uint64_t reserve_bytes = 0;                                       // 64 MiB; an eighth of a small volume
  std::uint64_t total_bytes = std::numeric_limits<std::uint64_t>::max();
  [[nodiscard]] bool is_known() const { return total_bytes != std::numeric_limits<std::uint64_t>::max(); }
  // For file systems where even overwriting the log takes space: below this, deletes and compactions are refused too.
  // What is left is for terms, votes and no-ops.
  [[nodiscard]] bool is_for_upkeep_only() const { return free_bytes < reserve_bytes / 4; }
  // What the log may take for new segments.
  [[nodiscard]] std::uint64_t spare_bytes() const { return free_bytes - std::min(free_bytes, 2 * reserve_bytes); }
};
[[nodiscard]] VolumeSpace volume_space(const std::string& path);
// What an operator does about a failed write to `path`: the end of a message, without a full stop. `error` is an errno.
[[nodiscard]] std::string next_step(int error, const std::string& path);

// To come up and serve reads a member must write a little even where nothing is free: its incarnation, the store's list
// of tables, its term and vote. So it keeps files in the folder `reserve` of the data directory. Each start that finds
// the volume full deletes one; a start with enough room makes them anew. Versions without a reserve ignore the folder.
inline constexpr std::uint32_t reserved_starts = 4;

struct ReleasedSpace {
  std::uint64_t bytes = 0;        // 0: there is room, or the reserve is used up
  std::uint32_t starts_left = 0;  // files that are still there
};
// Blocks until the file is deleted.
[[nodiscard]] ReleasedSpace release_reserve(const std::string& data_dir);
// Makes the missing files, if twice `reserve_bytes` stay free besides. The next start tries again what failed.
void fill_reserve(const std::string& data_dir);

}  // namespace whitewater::log
