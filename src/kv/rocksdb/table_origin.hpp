// These functions determine which store wrote an SST file. Checksums prove that a file is intact, but not that it
// belongs where it is. A peer's file or an older file passes them too, and RocksDB may fail an assertion on such a mix
// of files. The functions have no state and modify no SST file. RocksDB's threads call them too.
#pragma once

#include <rocksdb/metadata.h>
#include <rocksdb/status.h>

#include <cstdint>
#include <map>
#include <string>

#include "kv/rocksdb/backend.hpp"

namespace whitewater::kv {

// The identifying properties that RocksDB wrote into an SST file when it created the file.
struct TableOrigin {
  rocksdb::Status status;  // If this is not OK, the other fields are empty.
  std::string id;          // The file's id, which is unique across all stores.
  std::string store;       // The contents of the store's IDENTITY file when the SST file was created.
  // The file number under which RocksDB created this SST file. It stays the same if the file is renamed.
  std::uint64_t number = 0;
};
[[nodiscard]] TableOrigin origin_of(const std::string& directory, std::uint64_t table);

// Builds a TableFile for an SST file that the manifest lists. It includes the file's unique id if `ids` has one for the
// file's number.
[[nodiscard]] TableFile table_file(const std::string& directory, const rocksdb::LiveFileMetaData& listed,
                                   const std::map<std::uint64_t, std::string>& ids);

// Opens the store read-only and makes RocksDB compare the id of every SST file with the id in the manifest. A normal
// open would notice a wrong file only on first use, after RocksDB has already modified the directory.
[[nodiscard]] rocksdb::Status compare_tables_with_manifest(const RocksdbOptions& options);

}  // namespace whitewater::kv
