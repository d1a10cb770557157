#include <fmt/format.h>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <filesystem>

#include "backup/files.hpp"
#include "cli/backup_commands.hpp"
#include "cli/long_work.hpp"
#include "cli/output.hpp"
#include "cli/print.hpp"

namespace whitewater::cli {
namespace {

void show_file(const BackupCommand& command) {
  ProgressLine line;
  const backup::SnapshotFile file(command.path == "-" ? backup::InputFile::of_standard_input(
                                                            std::filesystem::temp_directory_path(), line.callback())
                                                      : backup::InputFile::open(command.path),
                                  backup::Digest::optional, line.callback(), backup::CorruptAlarm::is_ignored);
  const backup::RestoreSummary summary = backup::Restore(file, {}, line.callback()).summary();
  line.clear();
  for (const std::string& warning : summary.warnings) complain(CliExit::ok, warning);
  using Json = boost::json::value;
  const auto& saved = file.provenance();
  const bool is_corrupt = !file.corrupt_members().empty();
  const boost::json::object json{{"cluster", saved ? Json(base::to_hex(saved->cluster)) : Json()},
                                 {"time", saved ? Json(backup::format_time(saved->time)) : Json()},
                                 {"revision", summary.revision},
                                 {"compact_revision", summary.compacted},
                                 {"keys", summary.keys},
                                 {"leases", summary.leases},
                                 {"users", summary.users},
                                 {"roles", summary.roles},
                                 {"quotas", summary.quotas},
                                 {"auth_enabled", summary.has_auth},
                                 {"size_bytes", file.size_bytes()},
                                 {"has_sha256", file.has_digest()},
                                 {"has_corrupt_alarm", is_corrupt}};
  const std::string cluster = saved ? fmt::format("cluster    {}, saved at {}\n", base::to_hex(saved->cluster),
                                                  backup::format_time(saved->time))
                                    : "";
  print_result(
      command, json,
      cluster +
          fmt::format(
              "revision   {}, with the history from {} on\nholds      {}\nauth       {}\nsize       {}\nSHA-256    {}\n",
              summary.revision, std::max<kv::Revision>(summary.compacted, 1), describe_content(summary),
              summary.has_auth ? "enabled" : "disabled", describe_size(file.size_bytes()),
              file.has_digest() ? "matches" : "none: a restore needs --skip-hash-check") +
          (is_corrupt ? "alarm      CORRUPT\n" : ""));
  file.check_no_corrupt_alarm();
}

// Returns a description of the damage in the snapshot `full`, or an empty string if the snapshot is intact.
std::string damage_of(const backup::Directory& folder, const backup::BackupFile& full, ProgressLine& line) {
  try {
    (void)open_full(folder, full, line.callback());
    return {};
  } catch (const backup::UnusableSnapshot& error) {
    return error.what();
  }
}

// Throws if the newest state in the backup folder cannot be restored. It runs the real restore code, so that `snapshot
// status` and `snapshot restore` never disagree.
void check_newest_state(const backup::Directory& folder, const backup::Catalog& catalog) {
  ProgressLine line;
  backup::Choice choice;
  try {
    choice = choose_state(folder, catalog, {.cluster = catalog.all_clusters().back()}, line.callback());
    (void)backup::Restore(*choice.chain, {.bump = backup::revision_bump_default}, line.callback());
  } catch (const base::FatalError& error) {
    throw base::FatalError(error.code(), std::string("the newest state cannot be restored: ") + error.what());
  }
  line.clear();
  for (const std::string& warning : choice.warnings) complain(CliExit::ok, warning);
  if (const std::string doubt = doubt_about_newest(catalog); !doubt.empty())
    complain(CliExit::ok, "the folder holds several clusters, and " + doubt + ": a restore asks for --cluster");
}

void show_folder(const BackupCommand& command) {
  const backup::Directory folder(command.path);
  const backup::Catalog catalog(folder.list());
  // If the folder contains no backup, let choose_state() throw the same error as it would for a restore.
  if (catalog.all_clusters().empty()) (void)choose_state(folder, catalog, {}, {});
  ProgressLine line;
  boost::json::array json;
  std::string text;
  for (const base::ClusterId cluster : catalog.all_clusters()) {
    text += "cluster " + base::to_hex(cluster) + "\n";
    for (const backup::BackupFile& full : catalog.fulls(cluster)) {
      const std::string damage = damage_of(folder, full, line);
      const backup::Reach reach = reach_of(folder, catalog, full, {});
      const std::string& problem = damage.empty() ? reach.obstacle : damage;
      json.push_back(boost::json::object{{"cluster", base::to_hex(cluster)},
                                         {"snapshot", full.name()},
                                         {"first_revision", full.at.revision()},
                                         {"first_time", backup::format_time(full.time)},
                                         {"last_revision", reach.end.revision()},
                                         {"last_time", backup::format_time(reach.time)},
                                         {"problem", problem}});
      text += !damage.empty()
                  ? "  " + damage + "\n"
                  : fmt::format("  revision {} ({}) to {} ({}){}{}\n", full.at.revision(),
                                backup::format_time(full.time), reach.end.revision(), backup::format_time(reach.time),
                                problem.empty() ? "" : ", then: ", problem);
    }
  }
  line.clear();
  print_result(command, json, text);
  check_newest_state(folder, catalog);
}

}  // namespace

void show_snapshot_status(const BackupCommand& command) {
  std::error_code error;
  return std::filesystem::is_directory(command.path, error) ? show_folder(command) : show_file(command);
}

void print_result(const BackupCommand& command, const boost::json::value& json, const std::string& text) {
  if (print(command.is_json ? serialize(json) + "\n" : text)) return;
  throw base::FatalError(base::ExitCode::failure, "cannot write the output");
}

std::string describe_content(const backup::RestoreSummary& summary) {
  const auto count = [](std::uint64_t number, const char* noun) {
    return fmt::format("{} {}{}", number, noun, number == 1 ? "" : "s");
  };
  return fmt::format("{}, {}, {}, {}", count(summary.keys, "key"), count(summary.leases, "lease"),
                     count(summary.users, "user"), count(summary.roles, "role")) +
         (summary.quotas != 0 ? ", " + count(summary.quotas, "quota") : "");
}

}  // namespace whitewater::cli
