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
  // A crash during an earlier bulk write may have left the temporary file BULK.part behind. RocksDB ingests that file
  // by hard-linking it, so it may share its data with a live SST file. Unlink it instead of overwriting it.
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
// 2. Flush all earlier writes from the memtable. The new file is durable as soon as it is ingested, so without this
//    flush a crash could keep the new file and lose older writes.
// 3. Ingest the file, which adds it to RocksDB's manifest.
rocksdb::Status BulkTable::ingest() {
  if (status_.ok()) status_ = writer_.Finish();
  rocksdb::FlushOptions flush;
  flush.allow_write_stall = true;
  if (status_.ok()) status_ = db_.Flush(flush);
  rocksdb::IngestExternalFileOptions options;
  options.move_files = true;
  // Make RocksDB write the ingested SST file's sequence number into the file itself. Without it, a rebuild of a lost
  // manifest would treat the file as the oldest one, and could silently bring deleted records back. With it, the
  // rebuild fails, which is safer than returning wrong data.
  options.write_global_seqno = true;
  if (status_.ok()) status_ = db_.IngestExternalFile({bulk_path(db_.GetName())}, options);
  return status_;
}

}  // namespace whitewater::kv
