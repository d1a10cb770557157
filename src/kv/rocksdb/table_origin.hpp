// Where a table comes from. Checksums prove that a table is whole, but not that it belongs where it lies: a peer's table
// or an older one passes them, and RocksDB may fail an assertion on such a mixture. Functions without state; RocksDB's
// threads call them too. Changes no table.
#pragma once

#include <rocksdb/metadata.h>
#include <rocksdb/status.h>

#include <cstdint>
#include <map>
#include <string>

#include "kv/rocksdb/backend.hpp"

namespace whitewater::kv {

// What RocksDB has written into a table when it made it.
struct TableOrigin {
  rocksdb::Status status;    // unless it is ok, the rest is empty
  std::string id;            // no other table of any store has it
  std::string store;         // what the file IDENTITY held then
  std::uint64_t number = 0;  // in its name then
};
[[nodiscard]] TableOrigin origin_of(const std::string& directory, std::uint64_t table);

// A table that the manifest lists, with its id if `ids` has one for its number.
[[nodiscard]] TableFile table_file(const std::string& directory, const rocksdb::LiveFileMetaData& listed,
                                   const std::map<std::uint64_t, std::string>& ids);

// Has RocksDB compare every table with the id in its manifest. By itself it compares a table only when it first reads it,
// and by then it has written to the folder.
[[nodiscard]] rocksdb::Status compare_tables_with_manifest(const RocksdbOptions& options);

}  // namespace whitewater::kv
