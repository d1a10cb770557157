// This file configures RocksDB: its buffers, levels, compression and background work, and its behavior when disk space
// is low. make_options() is called on the store's thread when a store is opened or repaired. The callbacks that it
// installs run on RocksDB's threads. Nothing here opens a database. The settings that callers can choose are in
// RocksdbOptions (rocksdb/backend.hpp).
#pragma once

#include <rocksdb/options.h>

#include <string>

namespace whitewater::kv {

struct RocksdbOptions;

[[nodiscard]] rocksdb::Options make_options(const RocksdbOptions& options);
// Returns the options for opening a damaged store read-only. With them the store opens even if some SST files are
// missing, and nothing is written, not even RocksDB's LOG file.
[[nodiscard]] rocksdb::Options make_salvage_options(const RocksdbOptions& options);

// Returns whether the disk that holds `directory` is so low on space that the space of deleted records should be
// reclaimed immediately.
[[nodiscard]] bool is_room_short(const std::string& directory);

}  // namespace whitewater::kv
