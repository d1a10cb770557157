// Reads, atomically replaces and removes small files in the data directory. The functions that change a file block
// until it is synced. They are not meant for large data.
#pragma once

#include <string>

namespace whitewater::runtime {

// A small state file whose content a running member also holds in memory, so that the scrub can verify the file and
// rewrite it.
struct SmallFile {
  std::string name;
  std::string bytes;
};

// Replaces a file atomically and durably. Even after a crash, it has either the complete new content or the old
// content. Throws FatalError(disk).
void write_whole(const std::string& directory, const std::string& name, const std::string& bytes);
// Returns up to the first `bytes_max` bytes of a file, or an empty string if the file does not exist.
[[nodiscard]] std::string read_whole(const std::string& path, std::size_t bytes_max);
// Removes a file, and makes the removal durable before returning. Does nothing if the file does not exist.
void remove_whole(const std::string& directory, const std::string& name);

void sync_directory(const std::string& path);

}  // namespace whitewater::runtime
