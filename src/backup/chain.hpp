// A Chain is a full snapshot from a backup folder, together with the increments that continue it without a gap up to a
// target point. It does I/O only through InputFolder, and works while the backup is running. The snapshot is chosen by
// choice.hpp. Unreadable data causes base::FatalError (corrupt).
#pragma once

#include <optional>
#include <string>

#include "backup/catalog.hpp"
#include "backup/snapshot_file.hpp"

namespace whitewater::backup {

// A target point in the history of one cluster. If neither field is set, the target is the end of the history.
struct Goal {
  // If set, the backup is replayed up to this revision. That includes the lease and auth changes that were made before
  // the next revision, because they create no revision themselves.
  std::optional<kv::Revision> revision{};
  std::optional<Cursor> cursor{};

  // Returns whether the restore target is at or after the snapshot `full`. Only then can it be reached by replaying
  // changes on top of that snapshot.
  [[nodiscard]] bool is_after(const BackupFile& full) const;
};

// The result of replaying a backup's changes on top of a full snapshot: the position that the replay reaches, which may
// fall short of the restore target.
struct Reach {
  Cursor end;
  // The wall-clock time at which the backup process received the changes that lead up to the position `end`.
  Time time;
  kv::Revision compacted = -1;
  std::uint64_t size_bytes = 0;
  // A description of the missing or damaged backup file that stops the replay before the restore target. Empty if there
  // is no such file.
  std::string obstacle;
};
[[nodiscard]] Reach reach_of(const InputFolder& folder, const Catalog& catalog, const BackupFile& full, Goal goal);

// Throws base::FatalError (corrupt) with a message that consists of the folder's name followed by `what`.
[[noreturn]] void refuse_folder(const InputFolder& folder, const std::string& what);

// Calls `visit` for each batch of changes in the backup file `file`, until `visit` returns false. Returns an error
// message if the file is missing or damaged before that point, and an empty string otherwise.
[[nodiscard]] std::string read_changes(const InputFolder& folder, const BackupFile& file,
                                       const std::function<bool(Time, const Increment&)>& visit);

struct UnusableSnapshot : base::FatalError {
  explicit UnusableSnapshot(const std::string& why) : FatalError(base::ExitCode::corrupt, why) {}
};
// Opens a full snapshot, verifies its SHA-256, and checks that its content matches its file name. Throws
// UnusableSnapshot if a check fails or the disk reports an error.
[[nodiscard]] std::unique_ptr<SnapshotFile> open_full(const InputFolder& folder, const BackupFile& full,
                                                      const Progress& progress);

class Chain final : public History {
 public:
  // `folder` must outlive the chain. `snapshot` and `reach` are the results of open_full() and reach_of() for `full`.
  Chain(const InputFolder& folder, const Catalog& catalog, const BackupFile& full,
        std::unique_ptr<SnapshotFile> snapshot, Reach reach);

  [[nodiscard]] const BackupFile& full() const { return full_; }
  [[nodiscard]] const Reach& reach() const { return reach_; }

  [[nodiscard]] const std::string& name() const override { return folder_.name(); }
  [[nodiscard]] std::uint64_t size_bytes() const override { return snapshot_->size_bytes() + reach_.size_bytes; }
  [[nodiscard]] kv::Revision compacted() const override;
  [[nodiscard]] Tables tables() const override;
  kv::Revision read(const Visit& visit) const override;

 private:
  // Calls `visit` for each batch of changes between the full snapshot and the restore target. A batch may repeat
  // changes that were already supplied, so `visit` must skip everything up to the position `known`.
  void replay(const std::function<void(const Cursor& known, const Increment&)>& visit) const;

  const InputFolder& folder_;
  BackupFile full_;
  std::vector<BackupFile> changes_;
  Reach reach_;
  std::unique_ptr<SnapshotFile> snapshot_;
};

}  // namespace whitewater::backup
