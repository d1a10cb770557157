// BackupFolder: the writing side of a continuous backup's folder (catalog.hpp). Holds its lock, appends increments,
// deletes what has expired, and notices what others do to the files. Blocks the calling thread. A stop at any moment is
// made good by the next start.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "backup/catalog.hpp"
#include "backup/files.hpp"

namespace whitewater::backup {

// Another process has changed the folder, so what was verified before is not any more. Call reopen() and recover().
struct Interference : base::FatalError {
  explicit Interference(const std::string& what) : FatalError(base::ExitCode::disk, what) {}
};

class BackupFolder {
 public:
  // Refuses while another backup writes there: base::FatalError (data_directory).
  explicit BackupFolder(std::string path);

  [[nodiscard]] const Directory& directory() const { return directory_; }
  [[nodiscard]] Catalog catalog() const { return Catalog(directory_.list()); }
  [[nodiscard]] std::string path_of(const BackupFile& file) const { return directory_.name() + "/" + file.name(); }
  // Where a full snapshot is written until it is verified.
  [[nodiscard]] std::string part_path() const { return directory_.name() + "/snapshot.part"; }

  // Throws Interference, as far as names, sizes and times tell of it. So do the functions that write.
  void check_untouched() const;
  // Takes the folder as it is now, and makes it again if it is gone. Refuses where its volume is gone.
  void reopen();
  // Closes the files that an earlier run or a failed write has left open, without their torn ends. Returns where the
  // newest backup ends; all zero if there is none.
  [[nodiscard]] Cursor recover();

  // `encoded` is `increment`. It is durable on return, unless more follows.
  void append(Time now, const Increment& increment, std::string_view encoded);
  // Closes the open file once it is old or large. Only closed files are of use to a program that copies the folder.
  void maybe_close(Time now);
  void close();
  void add_full(OutputFile& part, const BackupFile& full);
  // Moves the closed files of the cluster that ends there into a folder within this one, and returns its path.
  std::string set_aside(const Cursor& end);
  // Returns how many files are gone.
  std::size_t delete_expired(const Retention& retention);

 private:
  // After each own change of a file.
  void note(const BackupFile& file);
  void check_lock() const;
  void check_open_file() const;

  Directory directory_;
  base::UniqueFd lock_;
  std::uint64_t device_ = 0;
  std::map<std::string, FileStamp> stamps_;  // by name
  BackupFile open_name_;
  std::optional<OutputFile> open_;
};

}  // namespace whitewater::backup
