#include "cli/backup_commands.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>

#include "backup/files.hpp"
#include "cli/continuous_backup.hpp"
#include "cli/force_new_cluster.hpp"
#include "cli/login.hpp"
#include "cli/long_work.hpp"
#include "cli/output.hpp"
#include "cli/snapshot_download.hpp"
#include "cli/snapshot_restore.hpp"
#include "cli/snapshot_status.hpp"
#include "options/config.hpp"

namespace whitewater::cli {
namespace {

Downloaded save_to_output(const BackupCommand& command, const backup::Progress& progress) {
  if (::isatty(STDOUT_FILENO) == 1)
    throw base::FatalError(base::ExitCode::usage, "standard output is a terminal: name a file, or a pipe");
  bool has_written = false;
  const auto take = [&](std::string_view bytes) {
    has_written = true;
    backup::write_all(STDOUT_FILENO, bytes, "standard output");
  };
  return download_snapshot(command.client, {[&] { return !has_written; }, take}, progress);
}

Downloaded save_to_file(const BackupCommand& command, const backup::Progress& progress) {
  std::error_code error;
  if (std::filesystem::exists(command.path, error) && !std::filesystem::is_regular_file(command.path, error)) {
    throw base::FatalError(base::ExitCode::usage,
                           command.path + " is no regular file: name one, or - for standard output");
  }
  std::optional<backup::OutputFile> file;
  Downloaded done = download_snapshot(command.client,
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
}

void run_verb(BackupCommand& command) {
  using Verb = BackupCommand::Verb;
  if (command.verb == Verb::save || command.verb == Verb::backup || command.is_into_members) {
    if (const auto problem = prepare_client(command.client)) throw base::FatalError(base::ExitCode::usage, *problem);
  }
  (void)std::signal(SIGPIPE, SIG_IGN);
  stop_on_signals();
  switch (command.verb) {
    case Verb::save:
      return save_snapshot(command);
    case Verb::status:
      return show_snapshot_status(command);
    case Verb::restore:
      return restore_snapshot(command);
    case Verb::backup:
      return run_continuous_backup(command);
    case Verb::force_new_cluster:
      return force_new_cluster(command.data_dir);
  }
}

CliExit exit_for(base::ExitCode code) {
  switch (code) {
    case base::ExitCode::usage:
      return CliExit::usage;
    case base::ExitCode::network:
      return CliExit::unreachable;
    case base::ExitCode::data_directory:
    case base::ExitCode::corrupt:
    case base::ExitCode::newer_format:
      return CliExit::refused;
    default:
      return CliExit::failure;
  }
}

}  // namespace

std::optional<int> run_backup_command(int argc, char** argv) {
  if (argc < 2) return std::nullopt;
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  if (!is_backup_command(arguments)) return std::nullopt;
  const options::OptionInputs inputs = options::gather_option_inputs({});
  auto parsed = parse_backup_command(arguments, inputs.environment, load_options(inputs).options.data_dir);
  if (const auto* text = std::get_if<CliText>(&parsed)) {
    (void)std::fputs(text->text.c_str(), text->is_error ? stderr : stdout);
    return text->is_error ? text->exit : 0;
  }
  try {
    run_verb(std::get<BackupCommand>(parsed));
    return 0;
  } catch (const base::FatalError& error) {
    return complain(exit_for(error.code()), error.what());
  } catch (const std::filesystem::filesystem_error& error) {
    return complain(CliExit::failure, error.what());
  }
}

}  // namespace whitewater::cli
