// Catalog describes what the folder of a continuous backup contains, and which files are no longer needed. It uses only
// the names of the files, and does no I/O. Files whose names have another format are ignored.
//
// A name is TIME-CLUSTER-rREVISION-iINDEX and a suffix, such as 20260301T120000.000Z-8f3a00c1d2e4b596-r1200-i1350.db:
// - A .db file is a full snapshot of the state at that point.
// - A .changes file holds the increments from that point on (increment.hpp). It never changes.
// - An .open file is a .changes file that is still being written. Its end may be torn.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "backup/increment.hpp"

namespace whitewater::backup {

struct BackupFile {
  enum class Kind : std::uint8_t { full, changes, open };
  Kind kind = Kind::full;
  Time time;
  // The position in the cluster's history at which this snapshot was taken, or at which this file of changes begins. It
  // is rounded down to a complete revision, because a file name cannot express a position inside a revision.
  Cursor at;
  bool operator==(const BackupFile&) const = default;

  [[nodiscard]] std::string name() const;
  [[nodiscard]] static std::optional<BackupFile> of_name(std::string_view name);
};

// If a cluster's revision goes backwards, as after its disks were replaced by older copies, its existing backup is
// moved into a subfolder. Returns the name of that subfolder. `end` is the position at which the moved backup ends.
[[nodiscard]] std::string aside_name(const Cursor& end);
[[nodiscard]] bool is_aside_name(std::string_view name);

// Formats a time as it appears in file names, such as 20260301T120000.000Z.
[[nodiscard]] std::string time_stamp(Time time);
// Formats a time in UTC according to RFC 3339, such as 2026-03-01T12:00:00.000Z.
[[nodiscard]] std::string format_time(Time time);
// Parses an RFC 3339 time. The seconds may be omitted, and a space may replace the T. The time zone is required.
[[nodiscard]] std::optional<Time> parse_time(std::string_view text);

struct Retention {
  // A full snapshot that was read back and found intact. Neither this snapshot nor any later backup file of its cluster
  // is deleted as expired.
  BackupFile verified;
  base::ClusterId followed;  // The cluster that is currently being backed up.
  Time now;
  std::chrono::milliseconds keep{0};
  // The number of snapshots that are kept regardless of their age, because the clock may be wrong.
  std::size_t fulls_min = 1;
};

class Catalog {
 public:
  explicit Catalog(const std::vector<std::string>& names);

  // Returns all files, grouped by cluster. Each cluster's files are in the order of its history.
  [[nodiscard]] const std::vector<BackupFile>& files() const { return files_; }
  // Returns the ids of all clusters that have at least one file in the backup folder, sorted by the time of each
  // cluster's last file.
  [[nodiscard]] std::vector<base::ClusterId> all_clusters() const;
  // Returns the clusters that have a full snapshot, in the order of all_clusters().
  [[nodiscard]] std::vector<base::ClusterId> clusters() const;
  [[nodiscard]] std::vector<BackupFile> fulls(base::ClusterId cluster) const;
  // Returns all increment files that may contain changes made after the snapshot `full`.
  [[nodiscard]] std::vector<BackupFile> changes_after(const BackupFile& full) const;
  // These functions return the first and the last file in a cluster's history. The cluster must have at least one file.
  [[nodiscard]] const BackupFile& first(base::ClusterId cluster) const;
  [[nodiscard]] const BackupFile& last(base::ClusterId cluster) const;

  // Returns the backup files that are not needed to restore any moment within the period `retention.keep`, oldest
  // first.
  //
  // The folder may also hold the backup of an earlier cluster. The earlier cluster's last state is kept until the
  // current cluster has reached a higher revision. Until then, the current cluster may have been started empty by
  // mistake, and the old data may still be needed.
  [[nodiscard]] std::vector<BackupFile> expired(const Retention& retention) const;

 private:
  std::vector<BackupFile> files_;
};

}  // namespace whitewater::backup
