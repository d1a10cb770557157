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

// The same file under a second name, which costs no space; a copy where the file system has no such names.
void link_file(const std::string& from, const std::string& to) {
  std::error_code error;
  fs::create_hard_link(from, to, error);
  if (error) fs::copy_file(from, to);
}

// The number of the file that is proven to hold this table of the inventory. Throws Damage when there is none.
std::uint64_t find_table(std::uint64_t table, const StoreFolder& folder, const StoreInventory& inventory,
                         const std::string& directory) {
  const std::string name = table_name(table);
  if (!folder.tables.contains(table)) throw Damage("the table " + name + " is missing");
  const TableOrigin origin = origin_of(directory, table);
  if (origin.status.IsIOError() && !is_unreadable(origin.status)) tell_damage(origin.status);
  if (!origin.status.ok()) throw Damage("a table cannot be read: " + name + ": " + origin.status.ToString());
  const auto id = inventory.ids.find(table);
  if (id == inventory.ids.end()) {
    // A store gives each number to one table.
    if (origin.store == folder.identity && origin.number == table) return table;
    throw Damage("nothing proves that this store has written the table " + name);
  }
  if (origin.id == id->second) return table;
  for (const std::uint64_t other : folder.tables) {
    if (origin_of(directory, other).id == id->second) return other;
  }
  throw Damage("the file " + name + " is not the table that this store has written under that name");
}

// For a refusal. RocksDB's own words do not always name the table.
std::string obstacle_in(const StoreFolder& folder, const std::string& directory) {
  const StoreInventory inventory = folder.inventory.value_or(StoreInventory());
  try {
    for (const std::uint64_t table : inventory.tables) (void)find_table(table, folder, inventory, directory);
  } catch (const Damage& damage) {
    return damage.what();
  }
  return "no list of its tables is left that fits them";
}

// Fills `trial`, a new folder, with the store that `remedy` leads to, and says what was done. Throws Damage when that
// is no whole state of the store.
std::string try_remedy(const StoreRemedy& remedy, const StoreFolder& folder, const std::string& directory,
                       const std::string& trial) {
  if (remedy.kind == StoreRemedy::Kind::begin_anew) {
    return "no table was ever finished, so that the store begins anew and takes everything from the Raft log";
  }
  const bool has_manifest = remedy.kind == StoreRemedy::Kind::name_manifest;
  const std::set<std::uint64_t>& tables = has_manifest ? folder.tables : folder.inventory->tables;
  for (const std::uint64_t table : tables) {
    // With a manifest, RocksDB compares the ids itself.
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
  // RepairDB leaves out what it cannot read.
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
      // 1. The damaged folder steps aside. 2. The repaired one takes its name. A crash in between leaves no folder of
      // that name, and the next start takes step 1 back.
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
