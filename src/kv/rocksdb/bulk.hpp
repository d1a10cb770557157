// BulkTable writes a batch of any size as one SST file, which RocksDB ingests atomically. A WriteBatch would have to be
// in memory twice, and would block the store's thread while it is inserted into the memtable. The file has the ordinary
// SST format, so earlier versions can still open the store. RocksdbBackend owns each BulkTable, and only one thread at
// a time may use the object.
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
  // `erases` must be in ascending order, and must sort before every record that is passed to add().
  BulkTable(rocksdb::DB& db, std::span<const RecordId> erases);
  ~BulkTable();
  BulkTable(const BulkTable&) = delete;
  BulkTable& operator=(const BulkTable&) = delete;

  // Appends a record to the file without syncing it. If this fails, ingest() returns the error.
  void add(RecordWrite put);
  // Syncs the file and adds it to the database. It waits for the disk, so it must not run on the store's thread.
  [[nodiscard]] rocksdb::Status ingest();

  // Removes the temporary SST file that a crash may have left in the store's directory.
  static void remove_leftover(const std::string& directory);

 private:
  rocksdb::DB& db_;
  rocksdb::SstFileWriter writer_;
  rocksdb::Status status_;  // The first error that has occurred, if any.
};

}  // namespace whitewater::kv
