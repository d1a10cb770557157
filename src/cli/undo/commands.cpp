#include "cli/undo/commands.hpp"

#include "cli/client_flags.hpp"
#include "cli/families.hpp"
#include "cli/undo/session.hpp"

namespace whitewater::cli {
namespace {

constexpr const char* selection_help =
    R"(A SELECTION is a key. With a / at its end it is all keys below, and * stands for anything but a /. Name as many as you like.
A POINT is a revision, a time such as 14:05 or 2026-03-01T14:05Z, 10m for ten minutes ago, or `end` of the backup.
The past comes from the cluster's own history where that reaches, and else --from a backup. Only a backup folder knows times.

)";

constexpr const char* history_examples =
    R"(The point just before a change is its revision less one.

Examples
  whitewater history /config/app
  whitewater history /orders/ --from /backup --since 1h        the bursts of the last hour
  whitewater history '/users/*/email' --since 90210 --all --output json)";

constexpr const char* diff_examples = R"(Examples
  whitewater diff /config/ --since 90210
  whitewater diff /config/ --from /backup --since 'yesterday 18:00' --until 10m --names-only)";

constexpr const char* undo_examples =
    R"(It prints its plan, and asks. It writes new revisions, and leaves a key that somebody changes meanwhile. Keys with a lease
are left out. Before it writes, it saves the plan with the old and the new values in a file that only you can read.

Examples
  whitewater undo /orders/ --to 90210                                      bring back what was deleted since
  whitewater undo /config/ --to 10m --from /backup --revert-changed --delete-added
  whitewater undo /orders/ --to end --from snapshot.db --exclude /orders/tmp/
  whitewater undo --take-back undo-20260301T140500.000Z.plan

Exit codes
  0 done    1 not confirmed, or keys were left    2 wrong usage    3 no endpoint reachable    4 refused, nothing changed
  5 stopped halfway: run it again    6 other failure)";

template <int (*work)(const Line&)>
int run_with_signals(const Line& line) {
  try {
    return run_long_work([&] { return work(line); });
  } catch (const OutputClosed&) {
    return CliExit::failure;
  }
}

Command selecting_command(Command command) {
  const Flags shared{
      {"--from", "BACKUP", "the folder of `whitewater backup`, or a snapshot file of Whitewater or etcd"},
      {.name = "--cluster",
       .value = "ID",
       .help = "the backup is of this other cluster; `any` for a file that names none",
       .needs = "--from"},
      {.name = "--exclude", .value = "SELECTION", .help = "leave these keys out; may be repeated", .is_repeated = true},
      {"--prefix", "", "each selection and exclusion is a prefix, also without a / at its end"},
      {"--escaped", "", R"(in selections \xNN is a byte: \x2a a plain *, \x2f a / that ends a key)"}};
  command.examples = selection_help + command.examples;
  command.arguments = {{"[SELECTION...]", "keys, prefixes or patterns"}};
  command.flags = command.flags + shared + client_flags();
  flag_in(command.flags, "--output").help = "simple or json";
  flag_in(command.flags, "--timeout").help = "longest time for which the cluster may be silent";
  return command;
}

Flags undo_flags() {
  return {
      {"--to", "POINT", "the keys go back to how they were then"},
      {"--revert-changed", "", "also give keys that have changed since their earlier values"},
      {"--delete-added", "", "also delete keys that were added since"},
      {"--yes", "", "do not ask", "-y"},
      {.name = "--dry-run", .help = "only print the plan", .excludes = "--yes"},
      {"--all", "", "list every key, not only the first 20"},
      {.name = "--save-in", .value = "DIR", .help = "where the plan is saved; made if it is missing", .fallback = "."},
      {.name = "--batch", .value = "N", .help = "keys in one revision; 1 under Kubernetes", .fallback = "128"},
      {"--resume", "FILE", "instead: finish the undo that has saved this file"},
      {.name = "--take-back", .value = "FILE", .help = "instead: take that undo back", .excludes = "--resume"}};
}

}  // namespace

Commands undo_commands() {
  const Flag until{"--until", "POINT", "up to this point; by default now"};
  return {selecting_command({.name = "history",
                             .summary = "Lists the changes of some keys, sums them up, and shows their bursts.",
                             .examples = history_examples,
                             .run = run_with_signals<show_history>,
                             .flags = {{"--since", "POINT", "after this point; by default as far back as is known"},
                                       until,
                                       {"--all", "", "list every change, not only the last 20"}}}),
          selecting_command(
              {.name = "diff",
               .summary = "Shows which keys were added, changed and deleted between two points, and how.",
               .examples = diff_examples,
               .run = run_with_signals<show_diff>,
               .flags = {{.name = "--since", .value = "POINT", .help = "the earlier point", .is_required = true},
                         until,
                         {"--names-only", "", "show no values"}}}),
          selecting_command({.name = "undo",
                             .summary = "Brings keys back as they were at a point, while the cluster goes on.",
                             .examples = undo_examples,
                             .run = run_with_signals<undo_changes>,
                             .flags = undo_flags()})};
}

}  // namespace whitewater::cli
