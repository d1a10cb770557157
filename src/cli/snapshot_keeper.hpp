// SnapshotKeeper: sees to it that the folder of a continuous backup can be restored and does not grow. It takes the full
// snapshots, reads the folder back, and deletes what has expired. The reading is done by a second thread, one job at a
// time, so that the increments never wait for it. Called on the backup's thread; it schedules by the clock that never
// jumps.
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

// A line of the backup's log, on standard error.
void log_backup(base::LogLevel level, const std::string& text);

class SnapshotKeeper {
 public:
  // Both outlive it. Destroying it waits for the job, which ends with work_stop().
  SnapshotKeeper(const BackupCommand& command, backup::BackupFolder& folder) : command_(command), folder_(folder) {}

  // A verified snapshot and the increments lead to the backup's cursor.
  [[nodiscard]] bool is_restorable() const { return is_restorable_; }
  [[nodiscard]] bool is_busy() const { return taking_.valid() || verifying_.valid(); }
  // Retention has not done all that it can since a write has failed.
  [[nodiscard]] bool may_make_room() const { return may_make_room_; }

  // Nothing is known of the folder but that its increments end there.
  void on_reopened(const backup::Cursor& end);
  // The increments begin anew there; all zero: they have ended in a gap.
  void on_new_chain(const backup::Cursor& from);
  void on_write_failed() { is_short_of_room_ = true; }
  // Call it often. Throws what the folder throws, and with --once every failure of a snapshot.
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
  std::optional<backup::BackupFile> verified_;  // the newest snapshot that was read back whole
  backup::Cursor unbroken_from_;                // the increments have no gap from here on
  bool is_restorable_ = false;
  bool is_folder_same_ = false;  // as when the job began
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
