#include "kv/rocksdb/inventory.hpp"

#include <cerrno>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "base/crc32c.hpp"
#include "base/number.hpp"
#include "base/small_file.hpp"
#include "kv/rocksdb/errors.hpp"
#include "kv/rocksdb/folder.hpp"
#include "kv/rocksdb/table_origin.hpp"

namespace whitewater::kv {
namespace {

// Returns the numbers of the database's live SST files, and the number and size of its manifest. The other fields of
// the result stay empty.
std::optional<StoreInventory> live_files(rocksdb::DB& db) {
  std::vector<std::string> files;
  StoreInventory inventory;
  if (!db.GetLiveFiles(files, &inventory.manifest_bytes, false).ok()) return std::nullopt;
  for (const std::string& file : files) {
    const std::string_view name = std::string_view(file).substr(1);  // Skip the leading slash.
    if (const auto table = base::number_between("", name, table_suffix)) inventory.tables.insert(*table);
    if (const auto manifest = base::number_between(manifest_prefix, name, "")) inventory.manifest = *manifest;
  }
  return inventory;
}

// Returns whether the directory has a manifest with a higher number than `manifest`. RocksDB first writes a new
// manifest, then points CURRENT to it, and only then reports it as a live file.
bool has_newer_manifest(const std::string& directory, std::uint64_t manifest) {
  std::error_code error;
  for (std::filesystem::directory_iterator file(directory, error), end; !error && file != end; file.increment(error)) {
    if (base::number_between(manifest_prefix, file->path().filename().string(), "") > manifest) return true;
  }
  return false;
}

// Describes what is wrong with `file`. Returns an empty string if its contents are correct (`is_right`), or if the read
// failed with an error that does not indicate damage.
std::string fault_of(const DiskFile& file, bool is_right) {
  if (file.error == ENOENT) return "is missing";
  if (is_lost_data(file.error)) return "cannot be read: " + std::generic_category().message(file.error);
  return file.error != 0 || is_right ? "" : "is damaged";
}

}  // namespace

bool InventoryKeeper::update(rocksdb::DB& db) {
  std::optional<StoreInventory> inventory = live_files(db);
  if (!inventory) return false;
  std::map<std::uint64_t, std::string> ids = table_ids();
  for (const std::uint64_t table : inventory->tables) {
    std::string id = ids.contains(table) ? ids.at(table) : origin_of(db.GetName(), table).id;
    if (!id.empty()) inventory->ids.emplace(table, std::move(id));
  }
  {
    const std::lock_guard lock(ids_mutex_);
    table_ids_ = inventory->ids;
  }
  const std::string list = read_file(db.GetName() + "/" + manifest_name(inventory->manifest));
  if (list.size() < inventory->manifest_bytes) return false;
  const bool has_grown =
      known_ && known_->manifest == inventory->manifest && known_->manifest_bytes <= inventory->manifest_bytes;
  const std::string_view added =
      std::string_view(list).substr(0, inventory->manifest_bytes).substr(has_grown ? known_->manifest_bytes : 0);
  inventory->manifest_checksum = base::crc32c(added, has_grown ? known_->manifest_checksum : 0);
  known_ = std::move(inventory);
  return true;
}

void InventoryKeeper::write(const std::string& directory) {
  is_written_ = base::replace_file(directory, inventory_name, encode_inventory(*known_)) == 0;
}

void InventoryKeeper::note(rocksdb::DB& db) {
  const std::lock_guard lock(mutex_);
  if (update(db)) write(db.GetName());
}

std::map<std::uint64_t, std::string> InventoryKeeper::table_ids() const {
  const std::lock_guard lock(ids_mutex_);
  return table_ids_;
}

void InventoryKeeper::open(rocksdb::DB& db) {
  const std::lock_guard lock(mutex_);
  db_ = &db;
}

void InventoryKeeper::close() {
  const std::lock_guard lock(mutex_);
  db_ = nullptr;
}

FilesCheck InventoryKeeper::check() {
  const std::lock_guard lock(mutex_);
  FilesCheck result;
  const auto live = db_ != nullptr ? live_files(*db_) : std::nullopt;
  if (!live) return result;
  check_manifest(*live, result);
  if (result.damage) return result;
  check_current(live->manifest, result);
  check_inventory(result);
  return result;
}

// Verifies RocksDB's manifest against the checksum that the last update() computed. Bytes that RocksDB has appended
// since then are not covered until the next update().
void InventoryKeeper::check_manifest(const StoreInventory& live, FilesCheck& result) const {
  const std::string path = db_->GetName() + "/" + manifest_name(live.manifest);
  const DiskFile file = read_from_disk(path, live.manifest_bytes);
  result.read_bytes += file.bytes.size();
  bool is_right = file.bytes.size() == live.manifest_bytes;
  if (is_right && known_ && known_->manifest == live.manifest) {
    is_right =
        base::crc32c(std::string_view(file.bytes).substr(0, known_->manifest_bytes)) == known_->manifest_checksum;
  }
  const std::string fault = fault_of(file, is_right);
  if (fault.empty()) return;
  // Report damage only if this manifest is still live. RocksDB may have started a new one and deleted this one
  // meanwhile.
  const auto now = live_files(*db_);
  if (now && now->manifest == live.manifest)
    result.damage = "the file " + path + ", the store's list of tables, " + fault;
}

// Rewrites CURRENT if it does not name the live manifest. RocksDB may still switch to a new manifest between the last
// check here and the write. In that case the next check or the next start repairs CURRENT.
void InventoryKeeper::check_current(std::uint64_t manifest, FilesCheck& result) const {
  const std::string& directory = db_->GetName();
  const std::string line = manifest_name(manifest) + "\n";
  const DiskFile file = read_from_disk(directory + "/CURRENT", line.size() + 1);
  result.read_bytes += file.bytes.size();
  const std::string fault = fault_of(file, file.bytes == line);
  if (fault.empty() || has_newer_manifest(directory, manifest)) return;
  const auto now = live_files(*db_);
  if (!now || now->manifest != manifest) return;
  // A failure to rewrite CURRENT, for example on a full disk, is ignored, because the store also repairs that file when
  // it next opens.
  if (base::replace_file(directory, "CURRENT", line) == 0) {
    result.mended.push_back("the file " + directory + "/CURRENT " + fault + "; it was written anew");
  }
}

void InventoryKeeper::check_inventory(FilesCheck& result) {
  if (!known_) return;
  const std::string& directory = db_->GetName();
  // If the last write of INVENTORY failed, for example on a full disk, retry it instead of checking the file.
  if (!is_written_) return write(directory);
  const std::string path = directory + "/" + inventory_name;
  const std::string bytes = encode_inventory(*known_);
  const DiskFile file = read_from_disk(path, bytes.size() + 1);
  result.read_bytes += file.bytes.size();
  const std::string fault = fault_of(file, file.bytes == bytes);
  if (fault.empty()) return;
  write(directory);
  if (is_written_) result.mended.push_back("the file " + path + " " + fault + "; it was written anew");
}

}  // namespace whitewater::kv
