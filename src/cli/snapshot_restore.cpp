#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <filesystem>

#include "backup/files.hpp"
#include "cli/backup_commands.hpp"
#include "cli/long_work.hpp"
#include "cli/output.hpp"
#include "cli/restore_push.hpp"
#include "runtime/restored_data.hpp"

namespace whitewater::cli {
namespace {

struct RestoreSource {
  std::unique_ptr<backup::Directory> folder;
  std::unique_ptr<backup::History> history;
  kv::Revision seen = 0;
  std::optional<base::ClusterId> cluster;
  std::optional<backup::Time> time;
  std::vector<std::string> warnings;
};

RestoreSource open_folder(const std::string& path, const backup::Target& target, const backup::Progress& progress) {
  RestoreSource source;
  source.folder = std::make_unique<backup::Directory>(path);
  const backup::Catalog catalog(source.folder->list());
  backup::Choice choice = choose_state(*source.folder, catalog, target, progress);
  source.cluster = choice.chain->full().at.cluster;
  source.time = choice.chain->reach().time;
  source.warnings = std::move(choice.warnings);
  source.history = std::move(choice.chain);
  for (const backup::BackupFile& file : catalog.files()) source.seen = std::max(source.seen, file.at.revision());
  return source;
}

RestoreSource open_file(const BackupCommand& command, const backup::Progress& progress) {
  const std::string spool =
      command.is_into_members ? std::filesystem::temp_directory_path().string() : command.data_dir;
  auto file = std::make_unique<backup::SnapshotFile>(
      command.path == "-" ? backup::InputFile::of_standard_input(spool, progress)
                          : backup::InputFile::open(command.path),
      command.skips_hash_check ? backup::Digest::optional : backup::Digest::required, progress,
      command.ignores_corrupt_alarm ? backup::CorruptAlarm::is_ignored : backup::CorruptAlarm::refuses);
  RestoreSource source;
  if (const auto& provenance = file->provenance()) {
    source.cluster = provenance->cluster;
    source.time = provenance->time;
  }
  if (file->is_fenced()) {
    source.warnings.push_back(file->name() + " holds a standby's fence, so it lacks every write since the takeover");
  } else if (!file->corrupt_members().empty())
    source.warnings.push_back(file->name() + " holds etcd's alarm CORRUPT, so its keys may be wrong");
  source.history = std::move(file);
  return source;
}

RestoreSource open_source(const BackupCommand& command, const backup::Progress& progress) {
  std::error_code error;
  backup::Target target = command.target;
  if (std::filesystem::is_directory(command.path, error)) return open_folder(command.path, target, progress);
  const std::filesystem::path path = std::filesystem::absolute(command.path);
  target.full = backup::BackupFile::of_name(path.filename().string());
  if (target.full && target.full->kind != backup::BackupFile::Kind::full) target.full.reset();
  if (target.revision || target.time || target.cluster) {
    if (target.full) return open_folder(path.parent_path(), target, progress);
    throw base::FatalError(
        base::ExitCode::usage,
        "--revision, --time and --cluster need the folder of `whitewater backup`, or a snapshot in it");
  }
  RestoreSource source = open_file(command, progress);
  if (!target.full) return source;
  source.cluster = source.cluster.value_or(target.full->at.cluster);
  source.time = source.time.value_or(target.full->time);
  source.warnings.emplace_back("this snapshot is restored alone. For the changes after it, name its folder");
  return source;
}

// Returns true if all members at the command's endpoints are waiting for restored data. If one of them already belongs
// to a cluster, the function throws base::FatalError. With --if-needed, it prints a message and returns false instead
// of throwing.
bool do_members_need_data(const BackupCommand& command) {
  const auto member = find_member_with_cluster(command.client);
  if (!member) return true;
  const std::string why = "nothing was restored: " + *member + " belongs to a cluster";
  if (!command.is_if_needed) {
    throw base::FatalError(base::ExitCode::data_directory, why + ". A restore needs members that have no data");
  }
  print_result(command, boost::json::object{{"restored", false}, {"reason", why}}, why + "\n");
  return false;
}

// Returns advice to run chown if this command runs as root and `data_dir` belongs to another user. That user could not
// open the restored files. Running chown here would be unsafe: the user could swap a file for a symlink, and so gain
// ownership of the link's target.
std::string step_for_owner(const std::string& data_dir) {
  struct stat directory{};
  if (::geteuid() != 0 || ::stat(data_dir.c_str(), &directory) != 0 || directory.st_uid == 0) return {};
  return fmt::format("The files are root's. Give them to the directory's owner: chown -R {}:{} {}\n", directory.st_uid,
                     directory.st_gid, data_dir);
}

// Returns the closing message of `snapshot restore --into-members`. The cluster bootstraps only once all its initial
// members have the restored data. If the endpoints covered only some of them, the message asks the user to restore the
// others too.
std::string step_for_members(const client::Target& client) {
  const std::uint64_t founders = founders_awaited_by(client.endpoints.front());
  if (founders <= client.endpoints.size()) return "The members found their cluster now.";
  return fmt::format(
      "There is no cluster yet: the members wait until {0} founders hold this data, and this restore has reached {1}. "
      "Restore the others too. With the chart, a cluster that had shrunk needs replicaCount={0} for that.",
      founders, client.endpoints.size());
}

std::string describe_source(const BackupCommand& command, const RestoreSource& source) {
  if (source.cluster && source.time)
    return fmt::format("cluster {} as of {}", base::to_hex(*source.cluster), backup::format_time(*source.time));
  std::string text = "a cluster and a time that the file does not name";
  const auto stamp = command.path == "-" ? std::nullopt : backup::stamp_of(command.path);
  if (!stamp) return text;
  const auto written = std::chrono::floor<std::chrono::milliseconds>(std::chrono::nanoseconds(stamp->changed_unix_ns));
  return fmt::format("{} (it was written at {})", text, backup::format_time(backup::Time(written)));
}

std::string describe_revisions(const BackupCommand& command, const backup::RestoreSummary& summary) {
  if (command.revisions.follows_founding_time)
    return "The cluster gets a revision beyond all earlier ones when it is founded; those count as compacted.";
  const std::string moved =
      summary.revision == summary.saved_revision
          ? "Revisions and history are kept."
          : fmt::format("The cluster goes on at revision {}; earlier ones count as compacted.", summary.revision);
  return moved + " That is safe only if no client has seen a later revision.";
}

void report_restore(const BackupCommand& command, const RestoreSource& source, const backup::RestoreSummary& summary) {
  using Json = boost::json::value;
  std::vector<std::string> warnings = source.warnings;
  warnings.insert(warnings.end(), summary.warnings.begin(), summary.warnings.end());
  for (const std::string& warning : warnings) complain(CliExit::ok, warning);
  const std::string next = command.is_into_members
                               ? step_for_members(command.client)
                               : fmt::format("{}Start a member on {} once every founder has the restored data {}.",
                                             step_for_owner(command.data_dir), command.data_dir, summary.origin);
  const boost::json::object json{
      {"restored", true},
      {"cluster", source.cluster ? Json(base::to_hex(*source.cluster)) : Json()},
      {"revision", summary.saved_revision},
      {"time", source.time ? Json(backup::format_time(*source.time)) : Json()},
      {"new_revision", command.revisions.follows_founding_time ? Json() : Json(summary.revision)},
      {"keys", summary.keys},
      {"leases", summary.leases},
      {"users", summary.users},
      {"roles", summary.roles},
      {"quotas", summary.quotas},
      {"origin", summary.origin},
      {"warnings", boost::json::array(warnings.begin(), warnings.end())},
      {"next", next}};
  print_result(
      command, json,
      fmt::format("Restored revision {} of {}: {}.\n{}\n{}\n", summary.saved_revision, describe_source(command, source),
                  describe_content(summary), describe_revisions(command, summary), next));
}

}  // namespace

void restore_snapshot(const BackupCommand& command) {
  if (command.is_into_members && !do_members_need_data(command)) return;
  std::optional<runtime::RestoreTarget> directory;
  if (!command.is_into_members) directory.emplace(command.data_dir);
  ProgressLine line;
  const RestoreSource source = open_source(command, line.callback());
  backup::RestoreOptions options = command.revisions;
  options.seen = source.seen;
  const backup::Restore restore(*source.history, options, line.callback());
  if (directory) {
    directory->write(restore);
    directory->finish();
  } else {
    push_restore(command.client, restore);
  }
  line.clear();
  report_restore(command, source, restore.summary());
}

}  // namespace whitewater::cli
