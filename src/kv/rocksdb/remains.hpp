// These functions open the Remains (kv/remains.hpp) of a RocksDB store, that is, the records that can still be read
// from it. Any thread may read them, but only one at a time. Reading does not modify the store.
//
// RocksDB's iterator fails as soon as it touches a corrupt block or SST file in any level, even far ahead of its
// position. Where that happens, the keys of each file are listed separately. Each key is then looked up in the
// database, which knows whether another file deletes it. As a result, a corrupt block hides only its own key range. A
// file that is missing, truncated or from another store hides only that file's key range.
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
