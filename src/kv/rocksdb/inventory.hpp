// InventoryKeeper: writes the file INVENTORY of an open store (store_files.hpp), and checks the store's small files against
// what it knows. Shared by the backend, RocksDB's listener and the scrub. Any thread; note() and check() wait for the disk.
// Reads no table beyond its id (table_check.hpp does).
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
  // If it fails, the earlier inventory stays, which may still be of use.
  void note(rocksdb::DB& db);
  // By number, of the last inventory. Does not wait for the disk.
  [[nodiscard]] std::map<std::uint64_t, std::string> table_ids() const;

  // Between these two, check() looks at this store. close() waits for a check that is under way.
  void open(rocksdb::DB& db);
  void close();
  // Reads CURRENT, the manifest and INVENTORY from the disk. RocksDB only appends to its manifest, so that one cannot be
  // mended; the other two are written anew.
  [[nodiscard]] FilesCheck check();

 private:
  // Brings known_ up to date. False: it stays as it was.
  bool update(rocksdb::DB& db);
  void write(const std::string& directory);
  void check_manifest(const StoreInventory& live, FilesCheck& result) const;
  void check_current(std::uint64_t manifest, FilesCheck& result) const;
  void check_inventory(FilesCheck& result);

  std::mutex mutex_;
  rocksdb::DB* db_ = nullptr;
  // Each byte of the manifest and each table's id is read into it once, so that later damage does not pass for the truth.
  std::optional<StoreInventory> known_;
  bool is_written_ = false;  // known_ is in the file
  mutable std::mutex ids_mutex_;
  std::map<std::uint64_t, std::string> table_ids_;
};

}  // namespace whitewater::kv
