// BulkTable: a group of any size as one table file, which RocksDB takes over atomically. A write batch would have to
// be in memory twice, and would hold the store's thread while it enters the write buffer. The result is an ordinary
// table, so earlier versions open the store. Owned by RocksdbBackend; used by one thread at a time.
#pragma once

#include <rocksdb/db.h>
#include <rocksdb/sst_file_writer.h>

#include <span>
#include <string>
#include <vector>

#include "kv/backend.hpp"

namespace whitewater::kv {

class BulkTable {
 public:
  // `erases` ascend and come before every put.
  BulkTable(rocksdb::DB& db, std::span<const RecordId> erases);
  ~BulkTable();
  BulkTable(const BulkTable&) = delete;
  BulkTable& operator=(const BulkTable&) = delete;

  // Writes to the page cache. ingest() reports an error.
  void add(RecordWrite put);
  // Waits for the disk: not for the store's thread.
  [[nodiscard]] rocksdb::Status ingest();

  // Removes the file that a crash has left in the store's folder.
  static void remove_leftover(const std::string& directory);

 private:
  rocksdb::DB& db_;
  rocksdb::SstFileWriter writer_;
  rocksdb::Status status_;  // the first error
};

}  // namespace whitewater::kv
