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
#include "kv/rocksdb/backend.hpp"
#include "kv/rocksdb/errors.hpp"
#include "kv/rocksdb/folder.hpp"
#include "kv/rocksdb/records.hpp"
#include "kv/rocksdb/tuning.hpp"
#include "kv/store_files.hpp"

namespace whitewater::kv {

namespace fs = std::filesystem;
using base::ExitCode;
using base::FatalError;

namespace {

std::string trial_folder(const std::string& directory) { return directory + ".repair"; }

// The same file under a second name, which costs no space; a copy where the file system has no such names.
void link_file(const std::string& from, const std::string& to, const std::string& name) {
  std::error_code error;
  fs::create_hard_link(from + "/" + name, to + "/" + name, error);
  if (error) fs::copy_file(from + "/" + name, to + "/" + name);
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
  for (const std::uint64_t table : tables) link_file(directory, trial, table_name(table));
  RocksdbOptions backend;
  backend.directory = trial;
  const rocksdb::Options options = make_options(backend);
  if (has_manifest) {
    const std::string name = manifest_name(remedy.manifest);
    link_file(directory, trial, name);
    if (base::replace_file(trial, "CURRENT", name + "\n") != 0)
      throw FatalError(ExitCode::disk, "store: cannot write to " + trial);
  } else if (const auto status = rocksdb::RepairDB(trial, options); !status.ok()) {
    tell_damage(status);
  }
  rocksdb::DB* opened = nullptr;
  const auto status = rocksdb::DB::OpenForReadOnly(options, trial, &opened);
  if (!status.ok()) tell_damage(status);
  const std::unique_ptr<rocksdb::DB> db(opened);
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
  std::string obstacle = "no whole list of its tables is left";
  if (folder.inventory) {
    for (const std::uint64_t table : folder.inventory->tables) {
      if (!folder.tables.contains(table)) obstacle = "the table " + table_name(table) + " is missing";
    }
  }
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
      obstacle += "; " + std::string(damage.what());
    }
  }
  fs::remove_all(trial);
  refuse_damaged(cause + ". It cannot be repaired (" + obstacle + ") and was left as it is");
}

}  // namespace whitewater::kv
