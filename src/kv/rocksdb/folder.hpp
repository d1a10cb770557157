// The files in the folder of a store: what is there, and the durable replacement of a small one. Functions without
// state; RocksDB's threads call them too. Does not judge what it finds (store_files.hpp) and repairs nothing
// (rocksdb_repair.hpp).
#pragma once

#include <string>
#include <string_view>

#include "kv/store_files.hpp"

namespace whitewater::kv {

inline constexpr const char* inventory_name = "INVENTORY";

[[nodiscard]] std::string read_file(const std::string& path);

[[nodiscard]] bool sync_folder(const std::string& path);

// Replaces the file durably: after a crash at any moment either the old file or the new one is there. False: the old
// one still is.
[[nodiscard]] bool replace_file(const std::string& folder, const std::string& name, std::string_view bytes);

[[nodiscard]] StoreFolder look_at(const std::string& directory);

}  // namespace whitewater::kv
