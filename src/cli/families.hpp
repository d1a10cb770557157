// The families of commands. Each is one file with the rows, the functions and the output of its commands, and
// commands.cpp joins them to the table.
#pragma once

#include "cli/command.hpp"

namespace whitewater::cli {

[[nodiscard]] Commands kv_commands();          // put, get, txn, compact
[[nodiscard]] Commands key_commands();         // del, ls, edit, export, import; in the folder keys
[[nodiscard]] Commands watch_commands();       // watch
[[nodiscard]] Commands undo_commands();        // history, diff, undo; in the folder undo
[[nodiscard]] Commands lease_commands();       // lease
[[nodiscard]] Commands lock_commands();        // lock, elect
[[nodiscard]] Commands status_commands();      // members, status, doctor, alarm
[[nodiscard]] Commands check_commands();       // check
[[nodiscard]] Commands top_commands();         // top
[[nodiscard]] Commands quota_commands();       // quota
[[nodiscard]] Commands standby_commands();     // standby
[[nodiscard]] Commands membership_commands();  // member, membership, scale, drain
[[nodiscard]] Commands access_commands();      // auth, user, role, peers
[[nodiscard]] Commands backup_commands();      // snapshot, backup, force-new-cluster
[[nodiscard]] Commands release_commands();     // start-empty, restore-once
[[nodiscard]] Commands local_commands();       // serve, config, discover, create-secret, version
[[nodiscard]] Commands log_commands();         // log dump
[[nodiscard]] Commands help_commands();        // completion, manual

}  // namespace whitewater::cli
