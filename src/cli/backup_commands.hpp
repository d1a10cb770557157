// The commands `snapshot`, `backup` and `force-new-cluster`. BackupCommand holds their parsed arguments, and each
// command is implemented in its own file. The functions block the calling thread, and throw base::FatalError on
// failure.
#pragma once

#include <boost/json/fwd.hpp>
#include <chrono>
#include <string>

#include "backup/choice.hpp"
#include "backup/restore.hpp"
#include "cli/command.hpp"

namespace whitewater::cli {

struct BackupCommand {
  client::Target client;
  bool is_json = false;
  std::string path;  // The snapshot file or backup folder. "-" means standard input or output.
  std::string data_dir;

  backup::Target target;
  backup::RestoreOptions revisions;
  bool skips_hash_check = false;
  bool ignores_corrupt_alarm = false;
  bool is_into_members = false;
  bool is_if_needed = false;

  std::chrono::milliseconds keep{0};
  std::chrono::milliseconds full_every{0};
  bool is_once = false;
};

// Reads a snapshot file or the folder of a continuous backup as a restore would, and prints what it contains.
void show_snapshot_status(const BackupCommand& command);
// Prints `json` on one line if --output asks for JSON, and `text` otherwise.
void print_result(const BackupCommand& command, const boost::json::value& json, const std::string& text);
// Returns a summary of the restored data, such as "3 keys, 1 lease, 2 users, 1 role".
[[nodiscard]] std::string describe_content(const backup::RestoreSummary& summary);

// Restores a snapshot file or the folder of a continuous backup, either into a data directory or into running members.
// A failed restore leaves no partial data.
void restore_snapshot(const BackupCommand& command);

// Runs a continuous backup until a signal stops it. Several times a second it fetches the latest changes (an increment)
// and appends them to the backup folder. A second thread takes the full snapshots, so that they never delay increments.
// Unreachable members and a full or damaged folder are logged to standard error, and the backup keeps running. Throws
// for errors that are present at startup, and with --once for every failure.
void run_continuous_backup(const BackupCommand& command);

// Asks the member that is running on `command.data_dir` to form a new one-member cluster, and prints its response.
void force_new_cluster(const BackupCommand& command);

}  // namespace whitewater::cli
