#include "cli/backup_commands.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>

#include "backup/etcd_records.hpp"
#include "backup/files.hpp"
#include "cli/ask.hpp"
#include "cli/client_flags.hpp"
#include "cli/families.hpp"
#include "cli/long_work.hpp"
#include "cli/output.hpp"
#include "cli/print.hpp"
#include "cli/snapshot_download.hpp"
#include "options/value.hpp"

namespace whitewater::cli {
namespace {

constexpr const char* backup_exit_codes = R"(

Exit codes
  0 done    2 wrong usage    3 no endpoint reachable    4 refused, nothing changed    6 other failure)";

constexpr const char* save_examples =
    R"(The file holds every key and the password hashes: guard it as the cluster itself.
With auth it needs root, or the members' secret.

Examples
  whitewater snapshot save backup.db
  whitewater snapshot save - | rclone rcat s3:bucket/backup.db)";

constexpr const char* restore_examples =
    R"(The members found a new cluster once each founder holds the same restored data. Stop the old cluster first.
By default the revision moves past all that clients have seen, and the past counts as compacted: every watcher starts anew.

Examples
  whitewater snapshot restore backup.db --data-dir /var/lib/whitewater
  whitewater snapshot restore /backup --revision 1199 --data-dir new      just before the write of revision 1200
  whitewater snapshot restore /backup --time 2026-03-01T12:00:00Z --data-dir new
  whitewater snapshot restore etcd.db --keep-revisions --data-dir new     a move from an etcd that takes no more writes
  whitewater snapshot restore backup.db --into-members --endpoints a,b,c  into members that run with --await-restore)";

constexpr const char* backup_examples =
    R"(It runs until it is stopped, and goes on where it stopped. Name several members, so that it outlasts a restart of one.
`whitewater snapshot status DIR` shows what can be restored. With auth it needs root, or the members' secret.

Examples
  whitewater backup --to /backup --endpoints 10.0.0.1,10.0.0.2,10.0.0.3
  whitewater backup --to /backup --keep 7d --full-every 6h)";

constexpr const char* force_examples =
    R"(Only if the data of a majority is gone for good. Run it beside one running member: the one with the highest commit
index in `whitewater members`. It refuses while that member has a leader. Empty members join the new cluster.

Example
  kubectl exec whitewater-0 -- whitewater force-new-cluster)";

Downloaded save_to_output(const BackupCommand& command, const backup::Progress& progress) {
  if (::isatty(STDOUT_FILENO) == 1)
    throw base::FatalError(base::ExitCode::usage, "standard output is a terminal: name a file, or a pipe");
  bool has_written = false;
  const auto take = [&](std::string_view bytes) {
    has_written = true;
    backup::write_all(STDOUT_FILENO, bytes, "standard output");
  };
  return download_snapshot(command.client, Leader::preferred, {[&] { return !has_written; }, take}, progress);
}

Downloaded save_to_file(const BackupCommand& command, const backup::Progress& progress) {
  std::error_code error;
  if (std::filesystem::exists(command.path, error) && !std::filesystem::is_regular_file(command.path, error)) {
    throw base::FatalError(base::ExitCode::usage,
                           command.path + " is no regular file: name one, or - for standard output");
  }
  std::optional<backup::OutputFile> file;
  Downloaded done = download_snapshot(command.client, Leader::preferred,
                                      {[&] { return file.emplace(command.path + ".part"), true; },
                                       [&](std::string_view bytes) { file->append(bytes); }},
                                      progress);
  file->rename(command.path);
  return done;
}

void save_snapshot(const BackupCommand& command) {
  ProgressLine line;
  const bool is_output = command.path == "-";
  const Downloaded done = is_output ? save_to_output(command, line.callback()) : save_to_file(command, line.callback());
  line.clear();
  const std::string revision = done.revision == 0 ? "" : fmt::format("revision {} of ", done.revision);
  const std::string text = fmt::format("Saved {}{} to {} ({})\n", revision, done.endpoint,
                                       is_output ? "standard output" : command.path, describe_size(done.size_bytes));
  std::fputs(text.c_str(), is_output ? stderr : stdout);
  if (!done.had_leader) std::fputs("That member has no leader, so the file may lack the latest writes.\n", stderr);
}

int run_work(void (*work)(const BackupCommand&), const BackupCommand& command) {
  return run_long_work([&] {
    work(command);
    return 0;
  });
}

// Parses the value of `flag` as a duration of at least one second. Besides the usual units, it accepts days, as in
// "7d".
std::chrono::milliseconds read_period(const Line& line, std::string_view flag) {
  constexpr std::int64_t hours_a_day = 24;
  std::string text = line.text(flag);
  const bool is_days = text.ends_with('d');
  if (is_days) text.back() = 'h';
  const auto duration = options::parse_duration(text).value_or(std::chrono::nanoseconds(0));
  const auto period = std::chrono::duration_cast<std::chrono::milliseconds>(duration) * (is_days ? hours_a_day : 1);
  if (period < std::chrono::seconds(1))
    throw is_not(flag, line.text(flag), "a time from 1s on, such as 90m, 12h or 7d");
  return period;
}

kv::Revision read_revision(const Line& line, std::string_view flag) {
  const kv::Revision revision = read_int64(line.text(flag)).value_or(0);
  if (revision <= 0 || revision > backup::revision_max) throw is_not(flag, line.text(flag), "a number from 1 on");
  return revision;
}

BackupCommand with_path(const std::string& path) {
  if (path.empty()) throw WrongLine{"the path must not be empty"};
  BackupCommand command;
  command.path = path;
  return command;
}

std::string read_data_dir(const Line& line) {
  if (line.text("--data-dir").empty()) throw WrongLine{"--data-dir: must not be empty"};
  return line.text("--data-dir");
}

int run_snapshot_save(const Line& line) {
  BackupCommand command = with_path(line.words[0]);
  command.client = connect(line);
  return run_work(save_snapshot, command);
}

int run_snapshot_status(const Line& line) {
  BackupCommand command = with_path(line.words[0]);
  command.is_json = line.output == Output::json;
  return run_work(show_snapshot_status, command);
}

int run_snapshot_restore(const Line& line) {
  BackupCommand command = with_path(line.words[0]);
  command.data_dir = read_data_dir(line);
  if (line.has("--revision")) command.target.revision = read_revision(line, "--revision");
  if (line.has("--time")) {
    command.target.time = backup::parse_time(line.text("--time"));
    if (!command.target.time) {
      throw is_not("--time", line.text("--time"),
                   "a time with its zone, such as 2026-03-01T12:00:00Z or 2026-03-01T13:00+01:00");
    }
  }
  if (line.has("--cluster")) command.target.cluster = read_cluster_id(line);
  if (line.has("--bump-revision")) {
    command.revisions.bump = read_revision(line, "--bump-revision");
  } else if (!line.is_on("--keep-revisions")) {
    command.revisions = {.bump = backup::revision_bump_default, .follows_founding_time = true};
  }
  command.is_json = line.output == Output::json;
  command.ignores_corrupt_alarm = line.is_on("--ignore-corrupt-alarm");
  command.skips_hash_check = line.is_on("--skip-hash-check");
  command.is_into_members = line.is_on("--into-members");
  command.is_if_needed = line.is_on("--if-needed");
  if (command.is_into_members) command.client = connect(line);
  return run_work(restore_snapshot, command);
}

int run_backup(const Line& line) {
  BackupCommand command = with_path(line.text("--to"));
  command.keep = read_period(line, "--keep");
  command.full_every = read_period(line, "--full-every");
  command.is_once = line.is_on("--once");
  command.client = connect(line);
  return run_work(run_continuous_backup, command);
}

int run_force_new_cluster(const Line& line) {
  BackupCommand command;
  command.data_dir = read_data_dir(line);
  return run_work(force_new_cluster, command);
}

Flag data_dir_flag(const char* help) {
  return {.name = "--data-dir", .value = "DIR", .help = help, .fallback = std::string(member_data_dir)};
}

Flags restore_flags() {
  return {
      data_dir_flag("the member's new data directory"),
      {.name = "--into-members",
       .help = "instead: send it to all --endpoints, which are the founders",
       .excludes = "--data-dir"},
      {.name = "--if-needed", .help = "exit code 0 if these members have a cluster already", .needs = "--into-members"},
      {"--revision", "N", "from a folder: the state at this revision"},
      {.name = "--time",
       .value = "TIME",
       .help = "from a folder: the newest state that it had received by then",
       .excludes = "--revision"},
      {"--cluster", "ID", "from a folder that holds several clusters: this one"},
      {"--bump-revision", "N", "move the revision exactly this far; by default it follows the time of the founding"},
      {.name = "--keep-revisions", .help = "keep the revision and the history exactly", .excludes = "--bump-revision"},
      {"--skip-hash-check", "", "take a file without SHA-256, such as etcd's member/snap/db"},
      {"--ignore-corrupt-alarm", "", "take the file of an etcd that had the alarm CORRUPT"}};
}

Flags continuous_flags() {
  return {{.name = "--to", .value = "DIR", .help = "the folder, which is made if it is missing", .is_required = true},
          {.name = "--keep",
           .value = "TIME",
           .help = "how far back a restore can go; older files are deleted",
           .fallback = "3d"},
          {.name = "--full-every", .value = "TIME", .help = "time between two full snapshots", .fallback = "1d"},
          {"--once", "", "end as soon as the folder is up to date"}};
}

}  // namespace

Commands backup_commands() {
  Flags client = client_flags();
  Flag output = flag_in(client, "--output");
  output.help = "simple or json";
  std::erase_if(client, [](const Flag& flag) { return flag.name == "--output"; });
  flag_in(client, "--timeout").help = "longest time for which a member may be silent";
  const auto with_codes = [](const char* examples) { return std::string(examples) + backup_exit_codes; };
  return {{"snapshot", "Backups in etcd's snapshot file."},
          {"snapshot save",
           "Saves the keys, their history, leases, users and roles as etcd's snapshot file.",
           with_codes(save_examples),
           run_snapshot_save,
           {{"FILE", "gets this name only when it is whole; - for standard output"}},
           client},
          {"snapshot status",
           "Checks a backup, and says what it holds.",
           with_codes("Example\n  whitewater snapshot status backup.db"),
           run_snapshot_status,
           {{"SOURCE", "a snapshot, - for standard input, or the folder of `whitewater backup`"}},
           {output}},
          {"snapshot restore",
           "Makes the data of a new cluster from a backup.",
           with_codes(restore_examples),
           run_snapshot_restore,
           {{"SOURCE", "a snapshot of Whitewater or etcd, - for standard input, or the folder of `whitewater backup`"}},
           restore_flags() + client + Flags{output}},
          {"backup",
           "Keeps a folder from which any recent revision can be restored.",
           with_codes(backup_examples),
           run_backup,
           {},
           continuous_flags() + client},
          {"force-new-cluster",
           "Makes a new cluster of one member that has lost its majority.",
           with_codes(force_examples),
           run_force_new_cluster,
           {},
           {data_dir_flag("the member's data directory")}}};
}

}  // namespace whitewater::cli
