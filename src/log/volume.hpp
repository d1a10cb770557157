// The functions in this file report a volume's free space and how much of it must stay free. They also preallocate a
// few files that a member can delete in order to start on a full volume. All functions are stateless and may be called
// from any thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <string>

namespace whitewater::log {

// The free space of a volume, and the reserve that is kept free for the key-value store. On a full disk the store can
// neither flush nor compact, so it frees no space and keeps everything in memory. Two thresholds prevent that:
// - When free space falls below twice the reserve, the Raft log stops growing.
// - When it falls below the reserve, the member accepts no new data from its own clients.
struct VolumeSpace {
  // The free space on the volume, or the maximum value if it is unknown.
  std::uint64_t free_bytes = std::numeric_limits<std::uint64_t>::max();
  // The space kept free for the store: 64 MiB, or an eighth of the volume if that is less.
  std::uint64_t reserve_bytes = 0;
  std::uint64_t total_bytes = std::numeric_limits<std::uint64_t>::max();
  [[nodiscard]] bool is_known() const { return total_bytes != std::numeric_limits<std::uint64_t>::max(); }
  // Returns whether so little space is free that it must be kept for terms, votes and no-op entries. Even deletes and
  // compactions are rejected then. This applies only to copy-on-write file systems, where overwriting the log needs new
  // space.
  [[nodiscard]] bool is_for_upkeep_only() const { return free_bytes < reserve_bytes / 4; }
  // Returns how much space the log may use for new segment files.
  [[nodiscard]] std::uint64_t spare_bytes() const { return free_bytes - std::min(free_bytes, 2 * reserve_bytes); }
};
[[nodiscard]] VolumeSpace volume_space(const std::string& path);
// Returns advice for the operator after a write to `path` has failed with the errno `error`. The text is meant to end
// an error message, and has no full stop.
[[nodiscard]] std::string next_step(int error, const std::string& path);

// The number of files that a member preallocates so that it can start on a full volume. Even a start that only serves
// reads has to write a little. Each start on a full volume deletes one file to make room, and a start with enough space
// recreates them. The files are in the data directory's `reserve` subdirectory, which older versions ignore.
inline constexpr std::uint32_t reserved_starts = 4;

struct ReleasedSpace {
  // The number of bytes that release_reserve() freed by deleting a preallocated file. It is 0 if the volume has enough
  // space or no such file is left.
  std::uint64_t bytes = 0;
  // How many more times the member can start on a full volume. Each such start deletes one preallocated file to make
  // room.
  std::uint32_t starts_left = 0;
};
// If the volume is full, deletes one of the preallocated files in `data_dir`/reserve, so that the member can write what
// it needs to start. Blocks until the file is deleted.
[[nodiscard]] ReleasedSpace release_reserve(const std::string& data_dir);
// Creates the missing reserve files, provided that twice `reserve_bytes` stays free afterwards. Failures are ignored,
// and the next start retries.
void fill_reserve(const std::string& data_dir);

}  // namespace whitewater::log
