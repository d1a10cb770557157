// Which files are in the folder of a store. Functions without state; RocksDB's threads call them too. Does not judge
// what it finds (store_files.hpp) and repairs nothing (repair.hpp).
#pragma once

#include <string>

#include "kv/store_files.hpp"

namespace whitewater::kv {

inline constexpr const char* inventory_name = "INVENTORY";

[[nodiscard]] std::string read_file(const std::string& path);

struct DiskFile {
  std::string bytes;
  int error = 0;  // an errno
};
// The first `bytes_max` of a synced file, past the page cache.
[[nodiscard]] DiskFile read_from_disk(const std::string& path, std::size_t bytes_max);

[[nodiscard]] StoreFolder look_at(const std::string& directory);

}  // namespace whitewater::kv
