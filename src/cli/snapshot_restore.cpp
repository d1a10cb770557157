#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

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
  std::string moment;  // for the last line
};

RestoreSource open_chain(const std::string& path, std::optional<backup::BackupFile> full, backup::Target target,
                         const backup::Progress& progress) {
  RestoreSource source;
  source.folder = std::make_unique<backup::Directory>(path);
  const backup::Catalog catalog(source.folder->list());
  if (!full) full = choose_full(*source.folder, catalog, target);
  auto chain = std::make_unique<backup::Chain>(*source.folder, catalog, *full, target, progress);
  source.moment = " as of " + backup::format_time(chain->time());
  source.history = std::move(chain);
  for (const backup::BackupFile& file : catalog.files()) source.seen = std::max(source.seen, file.at.revision());
  return source;
}

RestoreSource open_source(const BackupCommand& command, const backup::Progress& progress) {
  std::error_code error;
  if (std::filesystem::is_directory(command.path, error))
    return open_chain(command.path, std::nullopt, command.target, progress);
  if (command.target.revision || command.target.time) {
    const std::filesystem::path path = std::filesystem::absolute(command.path);
    const auto full = backup::BackupFile::of_name(path.filename().string());
    if (full && full->kind == backup::BackupFile::Kind::full)
      return open_chain(path.parent_path(), full, command.target, progress);
    throw base::FatalError(base::ExitCode::usage,
                           "--revision and --time need the folder of `whitewater backup`, or a snapshot in it");
  }
  const std::string spool =
      command.is_into_members ? std::filesystem::temp_directory_path().string() : command.data_dir;
  RestoreSource source;
  source.history = std::make_unique<backup::SnapshotFile>(
      command.path == "-" ? backup::InputFile::of_standard_input(spool, progress)
                          : backup::InputFile::open(command.path),
      command.skips_hash_check ? backup::Digest::optional : backup::Digest::required, progress);
  return source;
}

// False: they have one, and that is all right.
bool do_members_need_data(const BackupCommand& command) {
  const auto member = find_member_with_cluster(command.client);
  if (!member) return true;
  const std::string why = "nothing was restored: " + *member + " belongs to a cluster";
  if (!command.is_if_needed) {
    throw base::FatalError(base::ExitCode::data_directory, why + ". A restore needs members that have no data");
  }
  (void)print(why + "\n");
  return false;
}

// A service's user cannot open what root has restored into its directory. Root does not hand the files over by itself:
// that user could swap one for a link meanwhile.
std::string step_for_owner(const std::string& data_dir) {
  struct stat directory{};
  if (::geteuid() != 0 || ::stat(data_dir.c_str(), &directory) != 0 || directory.st_uid == 0) return {};
  return fmt::format("The files are root's. Give them to the directory's owner: chown -R {}:{} {}\n", directory.st_uid,
                     directory.st_gid, data_dir);
}

}  // namespace

void restore_snapshot(const BackupCommand& command) {
  if (command.is_into_members && !do_members_need_data(command)) return;
  std::optional<runtime::RestoreTarget> directory;
  if (!command.is_into_members) directory.emplace(command.data_dir);
  ProgressLine line;
  const RestoreSource source = open_source(command, line.callback());
  const backup::Restore restore(*source.history, {command.bump, source.seen}, line.callback());
  if (directory) {
    directory->write(restore);
    directory->finish();
  } else {
    push_restore(command.client, restore);
  }
  line.clear();
  const backup::RestoreSummary& summary = restore.summary();
  for (const std::string& warning : summary.warnings) complain(CliExit::ok, warning);
  const std::string moved =
      summary.revision == summary.saved_revision
          ? "Revisions and history are kept."
          : fmt::format("The cluster goes on at revision {}; earlier ones count as compacted.", summary.revision);
  const std::string next = directory
                               ? fmt::format("{}Start a member on {} once every founder has the restored data {}.",
                                             step_for_owner(command.data_dir), command.data_dir, summary.origin)
                               : "The members found their cluster now.";
  (void)print(fmt::format("Restored revision {}{}: {}.\n{}\n{}\n", summary.saved_revision, source.moment,
                          describe_content(summary), moved, next));
}

}  // namespace whitewater::cli
