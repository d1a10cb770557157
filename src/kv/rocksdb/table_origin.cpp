#include "kv/rocksdb/table_origin.hpp"

#include <rocksdb/db.h>
#include <rocksdb/sst_file_reader.h>
#include <rocksdb/unique_id.h>

#include <memory>
#include <vector>

#include "kv/rocksdb/open.hpp"
#include "kv/rocksdb/records.hpp"
#include "kv/rocksdb/tuning.hpp"
#include "kv/store_files.hpp"

namespace whitewater::kv {

TableOrigin origin_of(const std::string& directory, std::uint64_t table) {
  TableOrigin origin;
  rocksdb::SstFileReader reader{rocksdb::Options()};
  origin.status = reader.Open(directory + "/" + table_name(table));
  if (!origin.status.ok()) return origin;
  const auto properties = reader.GetTableProperties();
  origin.status = rocksdb::GetUniqueIdFromTableProperties(*properties, &origin.id);
  if (!origin.status.ok()) return origin;
  origin.store = properties->db_id;
  origin.number = properties->orig_file_number;
  return origin;
}

TableFile table_file(const std::string& directory, const rocksdb::LiveFileMetaData& listed,
                     const std::map<std::uint64_t, std::string>& ids) {
  const auto id = ids.find(listed.file_number);
  return {.path = directory + "/" + table_name(listed.file_number),
          .number = listed.file_number,
          .size_bytes = listed.size,
          .id = id == ids.end() ? std::string() : id->second};
}

rocksdb::Status compare_tables_with_manifest(const RocksdbOptions& options) {
  const auto [open_status, db] = open_db(make_options(options), options.directory, OpenMode::read_only);
  if (!open_status.ok()) return open_status;
  std::vector<rocksdb::LiveFileMetaData> tables;
  db->GetLiveFilesMetaData(&tables);
  for (const rocksdb::LiveFileMetaData& table : tables) {
    // Without an upper bound, the seek would walk over all deleted records that follow this key.
    const std::string end = table.smallestkey + '\0';
    const rocksdb::Slice bound(end);
    rocksdb::ReadOptions first_name = scan_options();
    first_name.iterate_upper_bound = &bound;
    const std::unique_ptr<rocksdb::Iterator> search(db->NewIterator(first_name));
    search->Seek(table.smallestkey);
    if (!search->status().ok()) return search->status();
  }
  return rocksdb::Status::OK();
}

}  // namespace whitewater::kv
