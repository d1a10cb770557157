// The Remains (kv/remains.hpp) of a store in RocksDB. Any thread may read them, one at a time. They change nothing.
//
// RocksDB's iterator fails as soon as it touches a bad block or table in any level, also far ahead of its position. There
// each table is listed by itself, and the database is asked for each name: it knows whether another table erases it. So a
// bad block hides its own range of names and no more, and a missing, cut or foreign table hides the table's range.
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

// Of a folder that does not open as a store. Waits for the disk. Null if its list of tables or its newest meta record
// cannot be read, or if nothing proves that they are the newest.
[[nodiscard]] std::unique_ptr<Remains> open_damaged(const RocksdbOptions& options);

// For RocksdbBackend. `db` has been told to end its background work, and takes no write. `table_ids` is asked once that
// work has ended.
[[nodiscard]] std::unique_ptr<Remains> remains_of_running(
    std::shared_ptr<rocksdb::DB> db, std::shared_ptr<rocksdb::ManagedSnapshot> snapshot, StoreMeta meta,
    std::function<std::map<std::uint64_t, std::string>()> table_ids);

}  // namespace whitewater::kv
