#include <fmt/format.h>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <filesystem>

#include "backup/files.hpp"
#include "cli/backup_commands.hpp"
#include "cli/long_work.hpp"
#include "cli/output.hpp"

namespace whitewater::cli {
namespace {

void print_status(const BackupCommand& command, const boost::json::value& json, const std::string& text) {
  if (print(command.is_json ? serialize(json) + "\n" : text)) return;
  throw base::FatalError(base::ExitCode::failure, "cannot write the output");
}

void show_file(const BackupCommand& command) {
  ProgressLine line;
  const backup::SnapshotFile file(command.path == "-" ? backup::InputFile::of_standard_input(
                                                            std::filesystem::temp_directory_path(), line.callback())
                                                      : backup::InputFile::open(command.path),
                                  backup::Digest::optional, line.callback());
  const backup::RestoreSummary summary = backup::Restore(file, {}, line.callback()).summary();
  line.clear();
  for (const std::string& warning : summary.warnings) complain(CliExit::ok, warning);
  const boost::json::object json{{"revision", summary.revision},
                                 {"compact_revision", summary.compacted},
                                 {"keys", summary.keys},
                                 {"leases", summary.leases},
                                 {"users", summary.users},
                                 {"roles", summary.roles},
                                 {"auth_enabled", summary.has_auth},
                                 {"size_bytes", file.size_bytes()},
                                 {"has_sha256", file.has_digest()}};
  print_status(
      command, json,
      fmt::format(
          "revision   {}, with the history from {} on\nholds      {}\nauth       {}\nsize       {}\nSHA-256    {}\n",
          summary.revision, std::max<kv::Revision>(summary.compacted, 1), describe_content(summary),
          summary.has_auth ? "enabled" : "disabled", describe_size(file.size_bytes()),
          file.has_digest() ? "matches" : "none: a restore needs --skip-hash-check"));
}

// Empty: it is whole.
std::string damage_of(const backup::Directory& folder, const backup::BackupFile& full, ProgressLine& line) {
  try {
    const backup::SnapshotFile file(backup::InputFile::open(folder.name() + "/" + full.name()),
                                    backup::Digest::required, line.callback());
    return {};
  } catch (const base::FatalError& error) {
    check_not_stopped();
    return error.what();
  }
}

void show_folder(const BackupCommand& command) {
  const backup::Directory folder(command.path);
  const backup::Catalog catalog(folder.list());
  if (catalog.clusters().empty()) (void)choose_full(folder, catalog, {});  // refuses
  ProgressLine line;
  boost::json::array json;
  std::string text;
  std::string problem;
  for (const base::ClusterId cluster : catalog.clusters()) {
    text += "cluster " + base::to_hex(cluster) + "\n";
    for (const backup::BackupFile& full : catalog.fulls(cluster)) {
      const std::string damage = damage_of(folder, full, line);
      const backup::Reach reach = reach_of(folder, catalog, full, {});
      problem = damage.empty() ? reach.obstacle : damage;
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
  print_status(command, json, text);
  if (!problem.empty())
    throw base::FatalError(base::ExitCode::corrupt, "the newest state cannot be restored: " + problem);
}

}  // namespace

void show_snapshot_status(const BackupCommand& command) {
  std::error_code error;
  return std::filesystem::is_directory(command.path, error) ? show_folder(command) : show_file(command);
}

std::string describe_content(const backup::RestoreSummary& summary) {
  const auto count = [](std::uint64_t number, const char* noun) {
    return fmt::format("{} {}{}", number, noun, number == 1 ? "" : "s");
  };
  return fmt::format("{}, {}, {}, {}", count(summary.keys, "key"), count(summary.leases, "lease"),
                     count(summary.users, "user"), count(summary.roles, "role"));
}

}  // namespace whitewater::cli
