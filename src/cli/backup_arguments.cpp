#include "cli/backup_arguments.hpp"

#include <CLI/CLI.hpp>

#include "backup/etcd_records.hpp"
#include "backup/restore.hpp"
#include "options/command_line.hpp"
#include "options/value.hpp"

namespace whitewater::cli {
namespace {

using BackupVerb = BackupCommand::Verb;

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
By default the revision moves a billion ahead and the past counts as compacted, so that every watcher starts anew.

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

// As they were typed.
struct BackupValues {
  CommonValues common;
  std::optional<std::string> revision;
  std::optional<std::string> time;
  std::string bump = std::to_string(backup::revision_bump_default);
  bool keeps_revisions = false;
  std::string keep = "3d";
  std::string full_every = "1d";
};

void add_restore_flags(CLI::App& app, BackupValues& values, BackupCommand& command) {
  app.add_option("SOURCE", command.path,
                 "a snapshot of Whitewater or etcd, - for standard input, or the folder of `whitewater backup`")
      ->required();
  auto* data_dir = app.add_option("--data-dir", command.data_dir, "the member's new data directory")
                       ->capture_default_str()
                       ->type_name("DIR");
  auto* members = app.add_flag("--into-members", command.is_into_members,
                               "instead: send it to all --endpoints, which are the founders")
                      ->excludes(data_dir);
  app.add_flag("--if-needed", command.is_if_needed, "exit code 0 if these members have a cluster already")
      ->needs(members);
  auto* revision =
      app.add_option("--revision", values.revision, "from a folder: the state at this revision")->type_name("N");
  app.add_option("--time", values.time, "from a folder: the newest state that it had received by then")
      ->excludes(revision)
      ->type_name("TIME");
  auto* bump = app.add_option("--bump-revision", values.bump, "how far the revision moves ahead")
                   ->capture_default_str()
                   ->type_name("N");
  app.add_flag("--keep-revisions", values.keeps_revisions, "keep the revision and the history exactly")->excludes(bump);
  app.add_flag("--skip-hash-check", command.skips_hash_check,
               "take a file without SHA-256, such as etcd's member/snap/db");
}

void add_backup_flags(CLI::App& app, BackupValues& values, BackupCommand& command) {
  app.add_option("--to", command.path, "the folder, which is made if it is missing")->required()->type_name("DIR");
  app.add_option("--keep", values.keep, "how far back a restore can go; older files are deleted")
      ->capture_default_str()
      ->type_name("TIME");
  app.add_option("--full-every", values.full_every, "time between two full snapshots")
      ->capture_default_str()
      ->type_name("TIME");
  app.add_flag("--once", command.is_once, "end as soon as the folder is up to date");
}

// Also in days, such as 7d.
std::optional<std::string> read_period(const std::string& flag, std::string text, std::chrono::milliseconds& period) {
  constexpr std::int64_t hours_a_day = 24;
  std::string problem = flag + ": \"" + text + "\" is not a time from 1s on, such as 90m, 12h or 7d";
  const bool is_days = text.ends_with('d');
  if (is_days) text.back() = 'h';
  const auto duration = options::parse_duration(text);
  if (!duration) return problem;
  period = std::chrono::duration_cast<std::chrono::milliseconds>(*duration) * (is_days ? hours_a_day : 1);
  return period < std::chrono::seconds(1) ? std::optional(problem) : std::nullopt;
}

std::optional<std::string> read_revision(const std::string& flag, const std::string& text, kv::Revision& revision) {
  revision = read_int64(text).value_or(0);
  if (revision > 0 && revision <= backup::revision_max) return std::nullopt;
  return flag + ": \"" + text + "\" is not a number from 1 on";
}

std::optional<std::string> read_target(const BackupValues& values, BackupCommand& command) {
  if (command.data_dir.empty()) return "--data-dir: must not be empty";
  if (command.path.empty() && command.verb != BackupVerb::force_new_cluster) return "the path must not be empty";
  if (values.revision) return read_revision("--revision", *values.revision, command.target.revision.emplace());
  if (!values.time) return std::nullopt;
  command.target.time = backup::parse_time(*values.time);
  if (command.target.time) return std::nullopt;
  return "--time: \"" + *values.time +
         "\" is not a time with its zone, such as 2026-03-01T12:00:00Z or 2026-03-01T13:00+01:00";
}

std::optional<std::string> read_backup_values(const BackupValues& values, const Environment& environment,
                                              BackupCommand& command) {
  for (auto& problem :
       {read_endpoints(values.common, environment, command.client),
        read_output(values.common, environment, command.client), read_timeout(values.common, command.client),
        read_target(values, command), read_revision("--bump-revision", values.bump, command.bump),
        read_period("--keep", values.keep, command.keep),
        read_period("--full-every", values.full_every, command.full_every)}) {
    if (problem) return problem;
  }
  if (values.keeps_revisions) command.bump = 0;
  return std::nullopt;
}

// Returns the commands in the order of BackupVerb.
std::vector<CLI::App*> add_backup_verbs(CLI::App& app, BackupValues& values, BackupCommand& command) {
  const auto add = [&](CLI::App& parent, const char* name, const char* text, const std::string& examples) {
    return parent.add_subcommand(name, text)->footer(examples + backup_exit_codes);
  };
  CLI::App* snapshot = app.add_subcommand("snapshot", "Backups in etcd's snapshot file.")->require_subcommand(1);
  CLI::App* save =
      add(*snapshot, "save", "Saves the keys, their history, leases, users and roles as etcd's snapshot file.",
          save_examples);
  save->add_option("FILE", command.path, "gets this name only when it is whole; - for standard output")->required();
  CLI::App* status = add(*snapshot, "status", "Checks a backup, and says what it holds.",
                         "Example\n  whitewater snapshot status backup.db");
  status->add_option("SOURCE", command.path, "a snapshot, - for standard input, or the folder of `whitewater backup`")
      ->required();
  status->add_option("--output", values.common.output, "simple or json (env: WHITEWATER_OUTPUT)")->type_name("FORM");
  CLI::App* restore = add(*snapshot, "restore", "Makes the data of a new cluster from a backup.", restore_examples);
  add_restore_flags(*restore, values, command);
  CLI::App* backup =
      add(app, "backup", "Keeps a folder from which any recent revision can be restored.", backup_examples);
  add_backup_flags(*backup, values, command);
  CLI::App* force =
      add(app, "force-new-cluster", "Makes a new cluster of one member that has lost its majority.", force_examples);
  force->add_option("--data-dir", command.data_dir, "the member's data directory")
      ->capture_default_str()
      ->type_name("DIR");
  for (CLI::App* client : {save, restore, backup}) {
    add_common_flags(*client, values.common);
    client->remove_option(client->get_option("--output"));
    client->get_option("--timeout")->description("longest time for which a member may be silent");
  }
  return {save, status, restore, backup, force};
}

// As with etcdctl, the flags of the client may stand before the command.
bool is_no_client_flag(const std::string& word) {
  return !word.starts_with("--") || word.find('=') == std::string::npos;
}

}  // namespace

bool is_backup_command(const std::vector<std::string>& arguments) {
  const auto word = std::ranges::find_if(arguments, is_no_client_flag);
  if (word == arguments.end()) return false;
  return *word == "snapshot" || *word == "restore" || *word == "backup" || *word == "force-new-cluster";
}

std::variant<BackupCommand, CliText> parse_backup_command(std::vector<std::string> arguments,
                                                          const Environment& environment, const std::string& data_dir) {
  std::ranges::rotate(arguments, std::ranges::find_if(arguments, is_no_client_flag));
  if (arguments.front() == "restore") arguments.insert(arguments.begin(), "snapshot");

  BackupValues values;
  BackupCommand command;
  command.data_dir = data_dir;
  CLI::App app("", "whitewater");
  const std::vector<CLI::App*> verbs = add_backup_verbs(app, values, command);
  const auto chosen = [&] { return std::ranges::find_if(verbs, [](const CLI::App* verb) { return verb->parsed(); }); };
  const auto wrong = [&](const std::string& problem) {
    const bool is_snapshot = arguments.front() == "snapshot" && chosen() != verbs.end();
    return CliText{true, try_help(problem, is_snapshot ? "snapshot " + (*chosen())->get_name() : arguments.front())};
  };
  try {
    options::parse_command_line(app, arguments);
  } catch (const CLI::CallForHelp&) {
    return CliText{false, app.help()};
  } catch (const CLI::ParseError& problem) {
    return wrong(chosen() == verbs.end() ? "snapshot has the commands save, status and restore" : problem.what());
  }
  command.verb = static_cast<BackupVerb>(chosen() - verbs.begin());
  if (const auto problem = read_backup_values(values, environment, command)) return wrong(*problem);
  return command;
}

}  // namespace whitewater::cli
