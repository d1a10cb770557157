// SnapshotKeeper keeps the folder of a continuous backup restorable and limits its growth. It takes the full snapshots,
// verifies the folder by reading it back, and deletes expired files. Downloads and verifications run on a second
// thread, one job at a time, so that they never delay the incremental backup. The methods are called on the backup's
// thread, and jobs are scheduled by the monotonic clock.
#pragma once

#include <future>
#include <memory>
#include <optional>
#include <string>

#include "backup/backup_folder.hpp"
#include "base/log_line.hpp"
#include "cli/backup_commands.hpp"
#include "cli/snapshot_verification.hpp"

namespace whitewater::cli {

// Writes one log line of the continuous backup to standard error, with a timestamp and the level.
void log_backup(base::LogLevel level, const std::string& text);

class SnapshotKeeper {
 public:
  // `command` and `folder` must outlive this object. The destructor waits for the background job, which can be
  // cancelled through work_stop().
  SnapshotKeeper(const BackupCommand& command, backup::BackupFolder& folder) : command_(command), folder_(folder) {}

  // Returns whether the backup folder has a verified full snapshot, and every change from that snapshot up to the last
  // one that was backed up.
  [[nodiscard]] bool is_restorable() const { return is_restorable_; }
  [[nodiscard]] bool is_busy() const { return taking_.valid() || verifying_.valid(); }
  // Returns whether deleting expired files may still free disk space. It is false once a cleanup after a failed write
  // has found nothing to delete.
  [[nodiscard]] bool may_make_room() const { return may_make_room_; }

  // Discards all verification results. Call it after BackupFolder::reopen(), because the backup's files may have
  // changed. `end` is the last position in the cluster's history that they contain.
  void on_reopened(const backup::Cursor& end);
  // Records that the backup may lack changes before the position `from`. The backup then counts as restorable only once
  // it has a snapshot at or after `from`. An all-zero `from` means that changes were lost and none have arrived since.
  void on_new_chain(const backup::Cursor& from);
  void on_write_failed() { is_short_of_room_ = true; }
  // Collects the result of a finished snapshot download or verification, deletes expired backup files, and starts the
  // next download or verification that is due. Call it often. It lets exceptions from BackupFolder propagate, and with
  // --once it also throws if a download fails.
  void tend(const backup::Cursor& cursor);

 private:
  struct Taken {
    backup::BackupFile full;
    std::unique_ptr<backup::OutputFile> part;
  };

  [[nodiscard]] Taken take_snapshot() const;
  void finish_taking();
  void finish_verifying();
  void expire(const backup::Cursor& cursor);
  [[nodiscard]] Clock::time_point next_verification() const;

  const BackupCommand& command_;
  backup::BackupFolder& folder_;
  std::optional<backup::BackupFile> verified_;  // The newest full snapshot that was read back and found intact.
  // The position in the cluster's history from which the backup contains every change, without a gap.
  backup::Cursor unbroken_from_;
  bool is_restorable_ = false;
  // Whether the backup folder has stayed open since the current snapshot download or verification began. If the folder
  // was reopened in the meantime, the result of that download or verification is discarded.
  bool is_folder_same_ = false;
  bool is_chain_same_ = false;
  bool is_short_of_room_ = false;
  bool may_make_room_ = true;
  Clock::time_point verify_at_;
  Clock::time_point full_due_at_;
  Clock::time_point retry_at_;
  Clock::time_point expire_at_;
  std::future<Taken> taking_;
  std::future<FolderVerdict> verifying_;
};

}  // namespace whitewater::cli
