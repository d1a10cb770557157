// These functions list and read the files in a store's directory. They have no state, and RocksDB's threads call them
// too. They neither evaluate what they find (see store_files.hpp) nor repair anything (see repair.hpp).
#pragma once

#include <string>

#include "kv/store_files.hpp"

namespace whitewater::kv {

inline constexpr const char* inventory_name = "INVENTORY";

[[nodiscard]] std::string read_file(const std::string& path);

struct DiskFile {
  std::string bytes;
  int error = 0;  // The errno of the failed open or read, or 0 on success.
};
// Reads up to `bytes_max` bytes from the start of a file, from the disk and not from the page cache. The file must have
// been synced.
[[nodiscard]] DiskFile read_from_disk(const std::string& path, std::size_t bytes_max);

[[nodiscard]] StoreFolder look_at(const std::string& directory);

}  // namespace whitewater::kv
