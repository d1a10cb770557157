// Each function returns a group of related commands. A group's file contains the definitions, the implementation and
// the output of its commands. commands.cpp joins the groups into the command table.
#pragma once

#include "cli/command.hpp"

namespace whitewater::cli {

[[nodiscard]] Commands kv_commands();   // Defines `put`, `get`, `txn` and `compact`.
[[nodiscard]] Commands key_commands();  // Defines `del`, `ls`, `edit`, `export` and `import` in keys/.
[[nodiscard]] Commands watch_commands();
[[nodiscard]] Commands undo_commands();  // Defines `history`, `diff` and `undo` in undo/.
[[nodiscard]] Commands lease_commands();
[[nodiscard]] Commands lock_commands();    // Defines `lock` and `elect`.
[[nodiscard]] Commands status_commands();  // Defines `members`, `status`, `doctor` and `alarm`.
[[nodiscard]] Commands check_commands();
[[nodiscard]] Commands top_commands();
[[nodiscard]] Commands quota_commands();
[[nodiscard]] Commands standby_commands();
[[nodiscard]] Commands membership_commands();  // Defines `member`, `membership`, `scale` and `drain`.
[[nodiscard]] Commands access_commands();      // Defines `auth`, `user`, `role` and `peers`.
[[nodiscard]] Commands backup_commands();      // Defines `snapshot`, `backup` and `force-new-cluster`.
[[nodiscard]] Commands release_commands();     // Defines `start-empty` and `restore-once`.
[[nodiscard]] Commands local_commands();       // Defines `serve`, `config`, `discover`, `create-secret` and `version`.
[[nodiscard]] Commands log_commands();         // Defines `log dump`.
[[nodiscard]] Commands help_commands();        // Defines `completion` and `manual`.

}  // namespace whitewater::cli
