// InventoryKeeper writes the file INVENTORY, which lists an open store's SST files as a backup of RocksDB's manifest
// (store_files.hpp). It also checks CURRENT, the manifest and INVENTORY against what it remembers of them. The backend,
// RocksDB's listener and the scrub share the keeper. Any thread may call it, but note() and check() wait for the disk.
// From an SST file it reads only the id; table_check.hpp checks the contents.
#pragma once

#include <rocksdb/db.h>

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "kv/backend.hpp"
#include "kv/store_files.hpp"

namespace whitewater::kv {

class InventoryKeeper {
 public:
  // Writes the current list of SST files to the file INVENTORY. If that fails, the previous INVENTORY stays in place
  // and may still be useful.
  void note(rocksdb::DB& db);
  // Returns the unique ids of the SST files in the last inventory, keyed by file number. It does not wait for the disk.
  [[nodiscard]] std::map<std::uint64_t, std::string> table_ids() const;

  // check() examines `db` only between open() and close(). close() waits for a check that is in progress.
  void open(rocksdb::DB& db);
  void close();
  // Reads CURRENT, the manifest and INVENTORY from the disk and verifies them. It rewrites a damaged CURRENT or
  // INVENTORY. A damaged manifest cannot be repaired, because RocksDB only appends to it.
  [[nodiscard]] FilesCheck check();

 private:
  // Updates `known_` from the database's live files. Returns false and leaves `known_` unchanged if that fails.
  bool update(rocksdb::DB& db);
  void write(const std::string& directory);
  void check_manifest(const StoreInventory& live, FilesCheck& result) const;
  void check_current(std::uint64_t manifest, FilesCheck& result) const;
  void check_inventory(FilesCheck& result);

  std::mutex mutex_;
  rocksdb::DB* db_ = nullptr;
  // The latest list of the store's SST files with their unique ids, and the checksum of RocksDB's manifest. Both are
  // updated incrementally. Reading old data from disk again could record later damage as the correct value.
  std::optional<StoreInventory> known_;
  bool is_written_ = false;  // Whether `known_` has been written to the file INVENTORY.
  mutable std::mutex ids_mutex_;
  std::map<std::uint64_t, std::string> table_ids_;
};

}  // namespace whitewater::kv
