// The command lines of `snapshot`, `backup` and `force-new-cluster` as one plain value, with their help texts. Pure.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "backup/chain.hpp"
#include "cli/common_flags.hpp"

namespace whitewater::cli {

struct BackupCommand {
  enum class Verb : std::uint8_t { save, status, restore, backup, force_new_cluster };
  Verb verb = Verb::save;
  CliCommand client;  // endpoints, output and time-out
  std::string path;   // the file or the folder; "-" is standard input or output
  std::string data_dir;

  backup::Target target;
  kv::Revision bump = 0;
  bool skips_hash_check = false;
  bool is_into_members = false;
  bool is_if_needed = false;

  std::chrono::milliseconds keep{0};
  std::chrono::milliseconds full_every{0};
  bool is_once = false;
};

// `arguments` without the program's name.
[[nodiscard]] bool is_backup_command(const std::vector<std::string>& arguments);
// Only of a backup command. `data_dir` is that of `serve`.
[[nodiscard]] std::variant<BackupCommand, CliText> parse_backup_command(std::vector<std::string> arguments,
                                                                        const Environment& environment,
                                                                        const std::string& data_dir);

}  // namespace whitewater::cli
