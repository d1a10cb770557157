// How RocksDB is set up: buffers, levels, compression, background work, and what changes while the disk has little
// room. make_options() is called on the store's thread when a store is opened or repaired; RocksDB's threads run what
// it sets up. Does not open anything; what a user of the store may choose is RocksdbOptions (rocksdb/backend.hpp).
#pragma once

#include <rocksdb/options.h>

#include <string>

namespace whitewater::kv {

struct RocksdbOptions;

[[nodiscard]] rocksdb::Options make_options(const RocksdbOptions& options);
// For a read-only look at a damaged folder: it opens without some tables, and not even its file LOG is written.
[[nodiscard]] rocksdb::Options make_salvage_options(const RocksdbOptions& options);

// Whether the disk that holds `directory` has so little room that erases are to free their space at once.
[[nodiscard]] bool is_room_short(const std::string& directory);

}  // namespace whitewater::kv
