// BackupFolder: the writing side of a continuous backup's folder (catalog.hpp). Holds its lock, appends increments, and
// deletes what has expired. Blocks the calling thread. A stop at any moment is made good by the next start.
#pragma once

#include <optional>
#include <string>

#include "backup/catalog.hpp"
#include "backup/files.hpp"

namespace whitewater::backup {

class BackupFolder {
 public:
  // Refuses while another backup writes there: base::FatalError (data_directory).
  explicit BackupFolder(std::string path);

  [[nodiscard]] const Directory& directory() const { return directory_; }
  [[nodiscard]] Catalog catalog() const { return Catalog(directory_.list()); }
  [[nodiscard]] std::string path_of(const BackupFile& file) const { return directory_.name() + "/" + file.name(); }
  // Where a full snapshot is written until it is verified.
  [[nodiscard]] std::string part_path() const { return directory_.name() + "/snapshot.part"; }

  // Closes the files that an earlier run or a failed write has left open, without their torn ends. Returns where the
  // newest backup ends; all zero if there is none.
  [[nodiscard]] Cursor recover();
  // `encoded` is `increment`. It is durable on return, unless more follows.
  void append(Time now, const Increment& increment, std::string_view encoded);
  // Closes the open file once it is old or large. Only closed files are of use to a program that copies the folder.
  void maybe_close(Time now);
  void close();
  // Returns how many files are gone.
  std::size_t delete_expired(base::ClusterId current, Time keep_since);

 private:
  Directory directory_;
  base::UniqueFd lock_;
  BackupFile open_name_;
  std::optional<OutputFile> open_;
};

}  // namespace whitewater::backup
