// These functions read the surviving records of a damaged RocksDB store (see kv/remains.hpp). Any thread may read, but
// only one at a time. Reading does not modify the store.
//
// RocksDB's iterator merges all SST files, so it fails on damage in any of them, even far ahead of its position. When
// it fails, this code scans each SST file separately. It then looks up each key in the database, to check that no other
// file deletes the key.
//
// So a corrupt block loses only the keys in that block's range. A file that is missing, truncated or from another store
// loses only the keys in that file's range.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "kv/remains.hpp"
#include "kv/rocksdb/backend.hpp"

namespace rocksdb {
class DB;
class ManagedSnapshot;
}  // namespace rocksdb

namespace whitewater::kv {

// Returns the readable records of a directory that fails to open as a store. It waits for the disk. Returns null if the
// manifest or the newest meta record is unreadable, or if nothing proves that they are the latest ones.
[[nodiscard]] std::unique_ptr<Remains> open_damaged(const RocksdbOptions& options);

// Returns the readable records of the open database of a RocksdbBackend. The caller must have cancelled the background
// work of `db`, and must not write to it any more. `table_ids` is called after the background work has finished.
[[nodiscard]] std::unique_ptr<Remains> remains_of_running(
    std::shared_ptr<rocksdb::DB> db, std::shared_ptr<rocksdb::ManagedSnapshot> snapshot, StoreMeta meta,
    std::function<std::map<std::uint64_t, std::string>()> table_ids);

}  // namespace whitewater::kv
