#include "kv/rocksdb/table_reader.hpp"

#include <rocksdb/env.h>
#include <rocksdb/table.h>
#include <rocksdb/unique_id.h>

#include <string>

namespace whitewater::kv {
namespace {

// The readahead for verifying an SST file. It is small because the Raft log may be on the same disk, where a large read
// would delay the log's writes.
constexpr std::size_t verify_readahead_bytes = 64UL << 10;

rocksdb::Options reader_options(TableReader::Access access, rocksdb::Env* env) {
  rocksdb::BlockBasedTableOptions table;
  table.no_block_cache = true;
  rocksdb::Options options;
  options.env = env;
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  options.use_direct_reads = access == TableReader::Access::direct;
  return options;
}

}  // namespace

TableReader::TableReader(const TableFile& table, Access access, rocksdb::Env* env)
    : reader_(reader_options(access, env)), status_(open(table)) {}

rocksdb::Status TableReader::open(const TableFile& table) {
  std::uint64_t size_bytes = 0;
  if (auto status = rocksdb::Env::Default()->GetFileSize(table.path, &size_bytes); !status.ok()) return status;
  if (size_bytes != table.size_bytes) {
    return rocksdb::Status::Corruption("it has " + std::to_string(size_bytes) + " bytes instead of " +
                                       std::to_string(table.size_bytes));
  }
  if (auto status = reader_.Open(table.path); !status.ok() || table.id.empty()) return status;
  std::string id;
  const bool has_id = rocksdb::GetUniqueIdFromTableProperties(*reader_.GetTableProperties(), &id).ok();
  if (has_id && id == table.id) return rocksdb::Status::OK();
  return rocksdb::Status::Corruption("it is not the table that this store has written under that name");
}

rocksdb::Status TableReader::verify() {
  rocksdb::ReadOptions options;
  options.readahead_size = verify_readahead_bytes;
  return reader_.VerifyChecksum(options);
}

std::unique_ptr<rocksdb::Iterator> TableReader::iterate(const rocksdb::ReadOptions& options) {
  return std::unique_ptr<rocksdb::Iterator>(reader_.NewIterator(options));
}

}  // namespace whitewater::kv
