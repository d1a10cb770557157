#include "kv/rocksdb/repair.hpp"

#include <rocksdb/convenience.h>
#include <rocksdb/db.h>

#include <cstdint>
#include <filesystem>
#include <memory>
#include <set>
#include <system_error>

#include "base/error.hpp"
#include "base/small_file.hpp"
#include "kv/damage.hpp"
#include "kv/rocksdb/backend.hpp"
#include "kv/rocksdb/errors.hpp"
#include "kv/rocksdb/folder.hpp"
#include "kv/rocksdb/open.hpp"
#include "kv/rocksdb/records.hpp"
#include "kv/rocksdb/table_origin.hpp"
#include "kv/rocksdb/tuning.hpp"
#include "kv/store_files.hpp"

namespace whitewater::kv {

namespace fs = std::filesystem;
using base::ExitCode;
using base::FatalError;

namespace {

std::string trial_folder(const std::string& directory) { return directory + ".repair"; }

// Creates a hard link, which takes no disk space. It copies the file if the file system does not support hard links.
void link_file(const std::string& from, const std::string& to) {
  std::error_code error;
  fs::create_hard_link(from, to, error);
  if (error) fs::copy_file(from, to);
}

// Finds the SST file that `inventory` lists as number `table`, and returns its current file number. The two numbers
// differ only if the file was renamed, in which case its unique id identifies it. Throws Damage if the file is not
// found.
std::uint64_t find_table(std::uint64_t table, const StoreFolder& folder, const StoreInventory& inventory,
                         const std::string& directory) {
  const std::string name = table_name(table);
  if (!folder.tables.contains(table)) throw Damage("the table " + name + " is missing");
  const TableOrigin origin = origin_of(directory, table);
  if (origin.status.IsIOError() && !is_unreadable(origin.status)) tell_damage(origin.status);
  if (!origin.status.ok()) throw Damage("a table cannot be read: " + name + ": " + origin.status.ToString());
  const auto id = inventory.ids.find(table);
  if (id == inventory.ids.end()) {
    // The inventory has no unique id for this SST file. Accept the file if its properties show that this store wrote it
    // under this number, because a store never reuses a file number.
    if (origin.store == folder.identity && origin.number == table) return table;
    throw Damage("nothing proves that this store has written the table " + name);
  }
  if (origin.id == id->second) return table;
  for (const std::uint64_t other : folder.tables) {
    if (origin_of(directory, other).id == id->second) return other;
  }
  throw Damage("the file " + name + " is not the table that this store has written under that name");
}

// Returns the reason why the store cannot be repaired, for the error message. RocksDB's own messages do not always name
// the SST file at fault.
std::string obstacle_in(const StoreFolder& folder, const std::string& directory) {
  const StoreInventory inventory = folder.inventory.value_or(StoreInventory());
  try {
    for (const std::uint64_t table : inventory.tables) (void)find_table(table, folder, inventory, directory);
  } catch (const Damage& damage) {
    return damage.what();
  }
  return "no list of its tables is left that fits them";
}

// Applies `remedy` to build a repaired store in the new directory `trial`, and returns a description of what it did.
// Throws Damage if the result is not an intact state of the store.
std::string try_remedy(const StoreRemedy& remedy, const StoreFolder& folder, const std::string& directory,
                       const std::string& trial) {
  if (remedy.kind == StoreRemedy::Kind::begin_anew) {
    return "no table was ever finished, so that the store begins anew and takes everything from the Raft log";
  }
  const bool has_manifest = remedy.kind == StoreRemedy::Kind::name_manifest;
  const std::set<std::uint64_t>& tables = has_manifest ? folder.tables : folder.inventory->tables;
  for (const std::uint64_t table : tables) {
    // If there is a manifest, RocksDB itself verifies the ids of the SST files, so find_table() is not needed.
    const std::uint64_t file = has_manifest ? table : find_table(table, folder, *folder.inventory, directory);
    link_file(directory + "/" + table_name(file), trial + "/" + table_name(table));
  }
  RocksdbOptions backend;
  backend.directory = trial;
  const rocksdb::Options options = make_options(backend);
  if (has_manifest) {
    const std::string name = manifest_name(remedy.manifest);
    link_file(directory + "/" + name, trial + "/" + name);
    if (base::replace_file(trial, "CURRENT", name + "\n") != 0)
      throw FatalError(ExitCode::disk, "store: cannot write to " + trial);
  } else if (const auto status = rocksdb::RepairDB(trial, options); !status.ok()) {
    tell_damage(status);
  }
  const auto [status, db] = open_db(options, trial, OpenMode::read_only);
  if (!status.ok()) tell_damage(status);
  // RepairDB silently drops the SST files that it cannot read, so check that all of them are still there.
  if (!has_manifest && look_at(trial).tables != tables) throw Damage("a table cannot be read");
  const std::string upto = ". It holds everything up to log index " +
                           std::to_string(check_everything(*db).applied.value) +
                           "; what follows comes from the Raft log";
  return (has_manifest ? "CURRENT was written anew and names " + manifest_name(remedy.manifest)
                       : "the list was made anew from the second one in " + std::string(inventory_name)) +
         upto;
}

}  // namespace

std::string damaged_folder(const std::string& directory) { return directory + ".damaged"; }

void take_back_repair(const std::string& directory) {
  if (!fs::exists(damaged_folder(directory))) return;
  fs::remove_all(trial_folder(directory));
  if (fs::exists(directory)) fs::rename(directory, trial_folder(directory));
  fs::rename(damaged_folder(directory), directory);
  fs::remove_all(trial_folder(directory));
}

std::string repair(const std::string& directory, std::string cause) {
  take_back_repair(directory);
  const StoreFolder folder = look_at(directory);
  if (const std::string problem = problem_of(folder); !problem.empty()) cause = problem;
  cause = "the store in " + directory + " is damaged: " + cause;
  std::string obstacle = obstacle_in(folder, directory);
  const std::string trial = trial_folder(directory);
  for (const StoreRemedy& remedy : remedies_for(folder)) {
    fs::remove_all(trial);
    fs::create_directory(trial);
    try {
      const std::string done = try_remedy(remedy, folder, directory, trial);
      // First rename the damaged directory away, then rename the repaired one into its place. After a crash between the
      // two renames the store's directory is missing, and the next start undoes the first rename.
      (void)base::sync_directory(trial);
      fs::rename(directory, damaged_folder(directory));
      fs::rename(trial, directory);
      (void)base::sync_directory(fs::path(directory).parent_path().string());
      return cause + "; " + done;
    } catch (const Damage& damage) {
      if (!obstacle.starts_with(damage.what())) obstacle += "; " + std::string(damage.what());
    }
  }
  fs::remove_all(trial);
  throw StoreDamage(cause + ". It cannot be repaired (" + obstacle + ") and was left as it is");
}

}  // namespace whitewater::kv
