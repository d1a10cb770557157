// open_db() hides a change in RocksDB's API. In old versions DB::Open and DB::OpenForReadOnly return the database
// through a DB**, and in RocksDB 11 only through a std::unique_ptr<DB>*.
#pragma once

#include <rocksdb/db.h>
#include <rocksdb/version.h>

#include <cstdint>
#include <memory>
#include <string>

namespace whitewater::kv {

enum class OpenMode : std::uint8_t { read_write, read_only };

struct OpenedDb {
  rocksdb::Status status;
  std::unique_ptr<rocksdb::DB> db;  // Null unless `status` is OK.
};

inline OpenedDb open_db(const rocksdb::Options& options, const std::string& directory, OpenMode mode) {
#if ROCKSDB_MAJOR >= 10
  std::unique_ptr<rocksdb::DB> db;
#else
  rocksdb::DB* db = nullptr;
#endif
  OpenedDb opened;
  opened.status = mode == OpenMode::read_only ? rocksdb::DB::OpenForReadOnly(options, directory, &db)
                                              : rocksdb::DB::Open(options, directory, &db);
#if ROCKSDB_MAJOR >= 10
  opened.db = std::move(db);
#else
  opened.db.reset(db);
#endif
  return opened;
}

}  // namespace whitewater::kv
