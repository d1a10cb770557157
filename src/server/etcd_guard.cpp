#include "server/etcd_guard.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>

#include "base/error.hpp"
#include "log/etcd_data.hpp"
#include "runtime/whole_file.hpp"

namespace whitewater::server {
namespace {

// The content of the guard file `member`. It is written for an operator who has just seen etcd fail with "not a
// directory".
constexpr const char* guard_text =
    R"(This is the data directory of Whitewater. This file keeps etcd out, which would serve old data or none here.
Do not delete it. Start Whitewater, or its program `etcd`. For a backup, use `etcdctl snapshot save`.

To go to etcd with all data: save a snapshot from Whitewater, and `etcdutl snapshot restore` it into a new directory.

A folder member.imported holds etcd's files as they were at their import. To take that import back, stop Whitewater and
run this here. etcd then lacks EVERY WRITE SINCE THE IMPORT. Those stay in Whitewater's files, and nothing is deleted.

    mv -bT member.imported member
)";

bool is_mount_point(const std::string& path) {
  struct statx status{};
  return ::statx(AT_FDCWD, path.c_str(), AT_SYMLINK_NOFOLLOW, 0, &status) == 0 &&
         (status.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
}

// Returns true if `path` exists and is not a regular file, so that it may be etcd's folder. A symbolic link counts too,
// because its target may be on a disk that is not mounted now.
bool may_be_of_etcd(const std::string& path) {
  struct stat status{};
  return ::lstat(path.c_str(), &status) == 0 && !S_ISREG(status.st_mode);
}

}  // namespace

std::string obstacle_to_putting_away(const std::string& data_dir) {
  const std::string folder = data_dir + "/" + log::etcd_folder_name;
  const std::string kept = data_dir + "/" + log::imported_folder_name;
  if (may_be_of_etcd(kept)) return kept + " is left from an earlier import. Move it out of " + data_dir;
  if (!is_mount_point(folder)) return {};
  return folder + " is a mount point, and cannot be renamed. Mount that volume elsewhere, and copy its files to " +
         folder;
}

// Replaces etcd's folder `member` with a regular file of that name, which keeps etcd from starting here:
// 1. Write that file under the name `member.imported`.
// 2. Atomically swap the names of the file and the folder, so that `member` exists at every moment.
// 3. Create the file `without_etcd`. If a later start finds an etcd folder next to it, somebody has put that folder
//    there since the import.
void put_etcd_folder_away(const std::string& data_dir) {
  if (const std::string obstacle = obstacle_to_putting_away(data_dir); !obstacle.empty()) {
    throw base::FatalError(base::ExitCode::data_directory, obstacle);
  }
  const std::string folder = data_dir + "/" + log::etcd_folder_name;
  const std::string kept = data_dir + "/" + log::imported_folder_name;
  runtime::write_whole(data_dir, log::imported_folder_name, guard_text);
  if (::renameat2(AT_FDCWD, folder.c_str(), AT_FDCWD, kept.c_str(), RENAME_EXCHANGE) != 0) {
    // This file system cannot swap two names atomically, so use separate steps. Delete the file just written at `kept`,
    // rename etcd's folder `member` to `kept`, and write a regular file named `member` so that etcd cannot start here.
    // If a crash prevents the last step, the next start writes that file.
    ::unlink(kept.c_str());
    if (::rename(folder.c_str(), kept.c_str()) != 0) {
      throw base::FatalError(base::ExitCode::disk, "cannot rename " + folder + ": " + std::strerror(errno));
    }
    runtime::write_whole(data_dir, log::etcd_folder_name, guard_text);
  }
  runtime::sync_directory(data_dir);
  runtime::write_whole(data_dir, log::without_etcd_name, {});
}

void keep_etcd_out(const std::string& data_dir, base::LogSink& sink) {
  // The file `member` cannot be created while etcd's data folder of the same name exists. That folder can remain after
  // an import by an earlier Whitewater version, and the startup code has already warned about it.
  if (log::holds_etcd_data(data_dir)) return;
  const std::string guard = data_dir + "/" + log::etcd_folder_name;
  const std::string note = data_dir + "/" + log::without_etcd_name;
  for (const char* empty_folder : {"/wal", "/snap", ""}) ::rmdir((guard + empty_folder).c_str());
  std::error_code error;
  const bool has_guard = std::filesystem::exists(std::filesystem::symlink_status(guard, error));
  const bool has_note = std::filesystem::exists(note, error);
  const bool was_deleted = has_note && !has_guard;
  if (was_deleted) {
    sink.warn(
        "server",
        "the file `member` was deleted or moved. That wipes an etcd, but the data of this member lies beside it and is still there. docs/moving.md says how to replace a member",
        {{"data_dir", data_dir}});
  }
  try {
    if (!has_guard) runtime::write_whole(data_dir, log::etcd_folder_name, guard_text);
    if (!has_note || was_deleted != log::was_wiped_like_etcd(data_dir)) {
      runtime::write_whole(data_dir, log::without_etcd_name, was_deleted ? "`member` was deleted\n" : "");
    }
  } catch (const base::FatalError& failure) {
    sink.warn("server",
              std::string("a real etcd may not be kept out of this directory until the next start: ") + failure.what());
  }
}

}  // namespace whitewater::server
