#include <cstring>
#include <filesystem>

#include "backup/files.hpp"
#include "cli/backup_commands.hpp"
#include "cli/long_work.hpp"
#include "cli/output.hpp"
#include "runtime/new_cluster_files.hpp"
#include "runtime/whole_file.hpp"

namespace whitewater::cli {
namespace {

constexpr auto look_for_answer_interval = std::chrono::milliseconds(100);
constexpr auto request_taken_limit = std::chrono::minutes(1);
// How long to wait for the result once the member has picked up the force-new-cluster request. It is long because the
// member has to read its entire store before it responds.
constexpr auto new_cluster_limit = std::chrono::minutes(10);

void check_member_runs(const std::string& data_dir) {
  std::error_code error;
  if (!std::filesystem::exists(data_dir + "/identity", error)) {
    throw base::FatalError(base::ExitCode::data_directory,
                           data_dir + " is no member's data directory, or may not be read: --data-dir names another");
  }
  if (!backup::lock_folder(data_dir).is_open()) return;
  throw base::FatalError(base::ExitCode::data_directory,
                         "no member runs on " + data_dir + ". Start it, or start it with --force-new-cluster");
}

}  // namespace

void force_new_cluster(const BackupCommand& command) {
  const std::string& data_dir = command.data_dir;
  check_member_runs(data_dir);
  const auto read = [&](const char* name) {
    return runtime::read_whole(data_dir + "/" + name, runtime::new_cluster_answer_bytes_max);
  };
  const auto is_requested = [&] { return std::filesystem::exists(data_dir + "/" + runtime::new_cluster_request_name); };
  runtime::remove_whole(data_dir, runtime::new_cluster_answer_name);
  runtime::write_whole(data_dir, runtime::new_cluster_request_name, {});
  complain(CliExit::ok, "asking the member, which makes sure that it has no leader");
  const auto asked_at = Clock::now();
  std::string answer;
  while (answer.empty() && !is_stopped() &&
         Clock::now() - asked_at < (is_requested() ? request_taken_limit : new_cluster_limit)) {
    pause_for(look_for_answer_interval);
    answer = read(runtime::new_cluster_answer_name);
  }
  const bool was_taken = !is_requested();
  runtime::remove_whole(data_dir, runtime::new_cluster_request_name);
  runtime::remove_whole(data_dir, runtime::new_cluster_answer_name);
  if (answer.empty()) {
    throw base::FatalError(
        base::ExitCode::failure,
        was_taken ? "the member has taken the request and has not answered yet: read its log"
                  : "the member has not taken the request, and nothing was changed. Is it of an earlier version?");
  }
  if (!answer.starts_with(runtime::new_cluster_done))
    throw base::FatalError(base::ExitCode::data_directory, "nothing was changed: " + answer);
  (void)print(
      answer.substr(std::strlen(runtime::new_cluster_done)) +
      "\nNext: stop the other members. Once this one is ready, move their data directories aside and start them: they join it. Keep what you moved, since it may hold writes that this member lacks.\n");
}

}  // namespace whitewater::cli
