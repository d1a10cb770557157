#include "kv/rocksdb/bulk.hpp"

#include <filesystem>
#include <system_error>

#include "kv/rocksdb/records.hpp"

namespace whitewater::kv {
namespace {

std::string bulk_path(const std::string& directory) { return directory + "/BULK.part"; }

}  // namespace

void BulkTable::remove_leftover(const std::string& directory) {
  std::error_code ignored;  // If the removal fails, the next bulk write retries it.
  std::filesystem::remove(bulk_path(directory), ignored);
}

BulkTable::BulkTable(rocksdb::DB& db, std::span<const RecordId> erases)
    : db_(db),
      writer_(rocksdb::EnvOptions(), db.GetOptions(), db.DefaultColumnFamily(), /*invalidate_page_cache=*/false) {
  // A leftover file may be a hard link to an SST file that is in use, so it must be unlinked and never overwritten.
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

// The order of the steps matters:
// 1. Sync the new SST file.
// 2. Flush all earlier writes. The file is durable as soon as RocksDB ingests it, and a crash must leave a prefix of
//    the history.
// 3. Ingest the file, which adds it to RocksDB's manifest.
rocksdb::Status BulkTable::ingest() {
  if (status_.ok()) status_ = writer_.Finish();
  rocksdb::FlushOptions flush;
  flush.allow_write_stall = true;
  if (status_.ok()) status_ = db_.Flush(flush);
  rocksdb::IngestExternalFileOptions options;
  options.move_files = true;
  // Without a sequence number in the file, a rebuild of a lost manifest would treat it as the oldest SST file, and
  // could bring deleted records back. Writing the global sequence number into the file makes the rebuild fail instead.
  options.write_global_seqno = true;
  if (status_.ok()) status_ = db_.IngestExternalFile({bulk_path(db_.GetName())}, options);
  return status_;
}

}  // namespace whitewater::kv
