// Catalog: what the folder of a continuous backup holds, by the names of its files alone, and which of them are not
// needed any more. Pure. Files with other names are ignored.
//
// A name is TIME-CLUSTER-rREVISION-iINDEX and an ending, such as 20260301T120000.000Z-8f3a00c1d2e4b596-r1200-i1350.db:
//   .db       a full snapshot with the state of that moment
//   .changes  increments from there on (increment.hpp); never changed
//   .open     the same while it grows; its end may be torn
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
  Cursor at;  // at the end of a revision
  bool operator==(const BackupFile&) const = default;

  [[nodiscard]] std::string name() const;
  [[nodiscard]] static std::optional<BackupFile> of_name(std::string_view name);
};

// Of the folder within a backup's folder that keeps a history which the cluster has given up.
[[nodiscard]] std::string aside_name(const Cursor& end);
[[nodiscard]] bool is_aside_name(std::string_view name);

// As the names of files have it: 20260301T120000.000Z.
[[nodiscard]] std::string time_stamp(Time time);
// As RFC 3339 has it, in UTC: 2026-03-01T12:00:00.000Z.
[[nodiscard]] std::string format_time(Time time);
// RFC 3339; the seconds may be left out, and a blank may stand for the T. The zone is needed.
[[nodiscard]] std::optional<Time> parse_time(std::string_view text);

struct Retention {
  BackupFile verified;       // a snapshot that was read back whole. It stays, with everything after it
  base::ClusterId followed;  // the cluster that is backed up now
  Time now;
  std::chrono::milliseconds keep{0};
  // So many snapshots stay whatever their times, because the clock may be wrong.
  std::size_t fulls_min = 1;
};

class Catalog {
 public:
  explicit Catalog(const std::vector<std::string>& names);

  // The files of each cluster stand together, in the order of its history.
  [[nodiscard]] const std::vector<BackupFile>& files() const { return files_; }
  // The one whose history ends last comes last.
  [[nodiscard]] std::vector<base::ClusterId> all_clusters() const;
  // Those of them that have a full snapshot.
  [[nodiscard]] std::vector<base::ClusterId> clusters() const;
  [[nodiscard]] std::vector<BackupFile> fulls(base::ClusterId cluster) const;
  // All files of increments that may hold changes after this snapshot.
  [[nodiscard]] std::vector<BackupFile> changes_after(const BackupFile& full) const;
  // The first and the last file in the history of a cluster that has any.
  [[nodiscard]] const BackupFile& first(base::ClusterId cluster) const;
  [[nodiscard]] const BackupFile& last(base::ClusterId cluster) const;

  // What a restore to any moment of the last `keep` does not need, the oldest first. The last state of an earlier
  // cluster stays until the verified one has passed its revision, because that one may have begun empty by mistake.
  [[nodiscard]] std::vector<BackupFile> expired(const Retention& retention) const;

 private:
  std::vector<BackupFile> files_;
};

}  // namespace whitewater::backup
