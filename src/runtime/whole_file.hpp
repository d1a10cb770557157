// Small files of the data directory that are replaced as a whole. Blocks for a sync where one is asked for; not for
// data of any size.
#pragma once

#include <string>

namespace whitewater::runtime {

// One that a running member holds in memory too, so that the scrub can check it and write it again.
struct SmallFile {
  std::string name;
  std::string bytes;
};

// The whole content or the earlier one, also after a crash. Throws FatalError(disk).
void write_whole(const std::string& directory, const std::string& name, const std::string& bytes);
// Empty when there is no such file; at most `bytes_max` of a longer one.
[[nodiscard]] std::string read_whole(const std::string& path, std::size_t bytes_max);
// Gone when the call returns. Nothing happens where there is no such file.
void remove_whole(const std::string& directory, const std::string& name);

void sync_directory(const std::string& path);

}  // namespace whitewater::runtime
