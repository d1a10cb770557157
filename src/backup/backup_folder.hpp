// BackupFolder writes the folder of a continuous backup (catalog.hpp). It holds the folder's lock, appends increments,
// deletes expired files, and detects changes that other processes make to the files. It blocks the calling thread. The
// process may stop at any moment, and the next start recovers the folder.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "backup/catalog.hpp"
#include "backup/files.hpp"

namespace whitewater::backup {

// Thrown when another process has changed the backup folder, so that earlier verification no longer holds. The caller
// must then call reopen() and recover().
struct Interference : base::FatalError {
  explicit Interference(const std::string& what) : FatalError(base::ExitCode::disk, what) {}
};

class BackupFolder {
 public:
  // Opens and locks the folder. Throws base::FatalError (data_directory) if another backup is writing to it.
  explicit BackupFolder(std::string path);

  [[nodiscard]] const Directory& directory() const { return directory_; }
  [[nodiscard]] Catalog catalog() const { return Catalog(directory_.list()); }
  [[nodiscard]] std::string path_of(const BackupFile& file) const { return directory_.name() + "/" + file.name(); }
  // Returns the path of the temporary file that holds a full snapshot until it has been verified.
  [[nodiscard]] std::string part_path() const { return directory_.name() + "/snapshot.part"; }

  // Throws Interference if the names, sizes or modification times of the files show that another process has changed
  // them. The functions that write can throw it too.
  void check_untouched() const;
  // Records the current size and modification time of each backup file, so that check_untouched() reports only later
  // changes. Recreates the backup folder if it was deleted, but throws if its volume is no longer mounted.
  void reopen();
  // Closes the files that an earlier run or a failed write left open, and truncates their torn ends. Returns the cursor
  // at which the newest backup ends, or an all-zero cursor if the folder holds no backup.
  [[nodiscard]] Cursor recover();

  // Appends a batch of changes to the backup's current `.open` file, which is created if necessary. `encoded` must be
  // the encoding of `increment`. The batch is durable on return, unless `increment.has_more` is set.
  void append(Time now, const Increment& increment, std::string_view encoded);
  // Finishes the file that the backup is appending to, if that file has reached its age or size limit. A finished file
  // never changes, so other programs can safely copy it.
  void maybe_close(Time now);
  void close();
  void add_full(OutputFile& part, const BackupFile& full);
  // Moves all backup files of the cluster `end.cluster` into a subfolder, and returns the subfolder's path. `end` is
  // the last position that these files cover. Call close() first.
  std::string set_aside(const Cursor& end);
  // Deletes the files that the retention no longer requires, and returns how many were deleted.
  std::size_t delete_expired(const Retention& retention);

 private:
  // Records the file's current size and modification time. Call it after each change that this process makes to the
  // file.
  void note(const BackupFile& file);
  void check_lock() const;
  void check_open_file() const;

  Directory directory_;
  base::UniqueFd lock_;
  std::uint64_t device_ = 0;
  // The size and modification time that each file is expected to have, keyed by file name.
  std::map<std::string, FileStamp> stamps_;
  BackupFile open_name_;
  std::optional<OutputFile> open_;
};

}  // namespace whitewater::backup
