// Which files are in the folder of a store. Functions without state; RocksDB's threads call them too. Does not judge
// what it finds (store_files.hpp) and repairs nothing (repair.hpp).
#pragma once

#include <string>

#include "kv/store_files.hpp"

namespace whitewater::kv {

inline constexpr const char* inventory_name = "INVENTORY";

[[nodiscard]] std::string read_file(const std::string& path);

[[nodiscard]] StoreFolder look_at(const std::string& directory);

}  // namespace whitewater::kv
