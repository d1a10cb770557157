#include "etcd/data_directory.hpp"

#include <filesystem>

#include "backup/etcd_directory.hpp"
#include "base/error.hpp"
#include "log/etcd_data.hpp"

namespace whitewater::etcd {
namespace {

namespace fs = std::filesystem;

[[noreturn]] void refuse_directory(const std::string& why) {
  throw base::FatalError(base::ExitCode::data_directory, why);
}

bool holds_wal(const fs::path& folder) {
  std::error_code error;
  for (fs::directory_iterator file(folder, error), end; !error && file != end; file.increment(error)) {
    if (file->path().extension() == ".wal") return true;
  }
  return false;
}

// Makes member/wal in etcd's data directory a symlink to `wal_dir`, so that later readers find the WAL without
// --wal-dir. If the directory comes from a snapshot restore, returns the --initial-cluster entries that the restore
// recorded. Otherwise returns an empty list.
std::vector<std::string> founders_with_link(const std::string& data_dir, const fs::path& link,
                                            const fs::path& wal_dir) {
  std::error_code error;
  // Clear the path member/wal, so that the symlink to --wal-dir can be created there. The path may hold an empty
  // folder, or an old symlink that does not lead to a WAL.
  fs::remove(link, error);
  fs::create_directory_symlink(fs::absolute(wal_dir), link, error);
  if (error) refuse_directory("cannot link --wal-dir to " + link.string() + ": " + error.message());
  try {
    return backup::EtcdDirectory(data_dir).founders();
  } catch (const base::FatalError&) {
    fs::remove(link, error);
    throw;
  }
}

std::vector<std::string> founders_to_import(const std::string& data_dir, const std::string& wal_dir) {
  const fs::path own_wal = data_dir + "/member/wal";
  std::error_code error;
  const bool has_other_wal = holds_wal(wal_dir) && !fs::equivalent(wal_dir, own_wal, error);
  if (has_other_wal && !holds_wal(own_wal)) return founders_with_link(data_dir, own_wal, wal_dir);
  std::vector<std::string> founders = backup::EtcdDirectory(data_dir).founders();
  // `founders` is non-empty only if the data directory comes from a snapshot restore and etcd has not run on it since.
  // A second WAL in --wal-dir must then predate the restore, so it can be ignored.
  if (!has_other_wal || !founders.empty()) return founders;
  refuse_directory("both " + own_wal.string() + " and --wal-dir " + wal_dir +
                   " hold a WAL, and only the one that etcd has written last tells whether its database is complete. "
                   "Nothing was changed. Move the other one away");
}

}  // namespace

FoundData examine_data_directory(const std::string& data_dir, const std::string& wal_dir) {
  FoundData found;
  if (log::awaits_import(data_dir)) {
    found.founders = founders_to_import(data_dir, wal_dir);
    return found;
  }
  if (const std::string refusal = log::refusal_of_etcd_data(data_dir); !refusal.empty()) refuse_directory(refusal);
  found.has_been_member = log::has_been_member(data_dir);
  found.is_restored = log::awaits_founding(data_dir);
  found.was_wiped_like_etcd = log::was_wiped_like_etcd(data_dir);
  if (!found.is_restored || !log::was_imported(data_dir)) return found;
  // This member has imported a restored etcd directory, but restarted before the cluster was bootstrapped. Read the
  // list of initial members from etcd's WAL again.
  for (const char* name : {log::etcd_folder_name, log::imported_folder_name}) {
    const std::string folder = data_dir + "/" + name;
    if (!found.founders && holds_wal(folder + "/wal")) found.founders = backup::founders_in(folder);
  }
  return found;
}

}  // namespace whitewater::etcd
