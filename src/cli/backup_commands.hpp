// The commands `snapshot`, `backup` and `force-new-cluster`: their line as one plain value, and the work behind them,
// each in a file of its own. They block the calling thread, and a failure leaves as base::FatalError.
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
  std::string path;  // the file or the folder; "-" is standard input or output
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

// Reads a snapshot or the folder of a continuous backup as a restore would, and prints what it holds.
void show_snapshot_status(const BackupCommand& command);
// One line of JSON or the text, as --output says.
void print_result(const BackupCommand& command, const boost::json::value& json, const std::string& text);
// "3 keys, 1 lease, 2 users"
[[nodiscard]] std::string describe_content(const backup::RestoreSummary& summary);

// From a snapshot or such a folder, into a data directory or into members. A failure leaves nothing behind.
void restore_snapshot(const BackupCommand& command);

// Asks for increments several times a second and appends them to the folder, until a signal comes. A second thread takes
// the full snapshots, so that the increments never wait for one. It outlasts members that are away and a folder that is
// full or damaged, and says so on standard error. Throws for what is wrong from the start, and with --once for every failure.
void run_continuous_backup(const BackupCommand& command);

// Asks the member that runs on the data directory, and prints its answer.
void force_new_cluster(const BackupCommand& command);

}  // namespace whitewater::cli
