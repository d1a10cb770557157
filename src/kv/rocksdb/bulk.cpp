#include "kv/rocksdb/bulk.hpp"

#include <filesystem>
#include <system_error>

#include "kv/rocksdb/records.hpp"

namespace whitewater::kv {
namespace {

std::string bulk_path(const std::string& directory) { return directory + "/BULK.part"; }

}  // namespace

void BulkTable::remove_leftover(const std::string& directory) {
  std::error_code ignored;  // the next bulk write tries again
  std::filesystem::remove(bulk_path(directory), ignored);
}

BulkTable::BulkTable(rocksdb::DB& db, std::span<const RecordId> erases)
    : db_(db),
      writer_(rocksdb::EnvOptions(), db.GetOptions(), db.DefaultColumnFamily(), /*invalidate_page_cache=*/false) {
  // A leftover may be a second name of a table that is in use, so it must never be overwritten.
  const std::string path = bulk_path(db.GetName());
  std::error_code error;
  std::filesystem::remove(path, error);
  status_ = error ? rocksdb::Status::IOError(path, error.message()) : writer_.Open(path);
  for (const RecordId id : erases) {
    if (status_.ok()) status_ = writer_.Delete(slice(encode_name(id)));
  }
}

BulkTable::~BulkTable() { remove_leftover(db_.GetName()); }

void BulkTable::add(RecordWrite put) {
  if (status_.ok()) status_ = writer_.Put(slice(encode_name(put.id)), {put.bytes.data(), put.bytes.size()});
}

// 1. The table is synced. 2. Every earlier group is flushed: the table is durable once RocksDB has it, and a crash must
// leave a prefix of history. 3. RocksDB adds the table to its manifest.
rocksdb::Status BulkTable::ingest() {
  if (status_.ok()) status_ = writer_.Finish();
  rocksdb::FlushOptions flush;
  flush.allow_write_stall = true;
  if (status_.ok()) status_ = db_.Flush(flush);
  rocksdb::IngestExternalFileOptions options;
  options.move_files = true;
  // With this number in it a repair refuses the table. Without it a repair would take the table for the oldest.
  options.write_global_seqno = true;
  if (status_.ok()) status_ = db_.IngestExternalFile({bulk_path(db_.GetName())}, options);
  return status_;
}

}  // namespace whitewater::kv
