#include "cli/undo/commands.hpp"

#include "cli/families.hpp"
#include "cli/undo/plan_run.hpp"

namespace whitewater::cli {
namespace {

constexpr const char* point_help =
    R"(A POINT is a revision, a time of today such as 14:05, 2026-03-01T14:05Z, 10m for ten minutes ago, or `end` of the backup.
The past comes --from a backup if you name one, and else from the cluster's own history. Only a backup folder knows times.

)";

constexpr const char* history_examples =
    R"(It prints the command that takes back each delete and each burst.

Examples
  whitewater history /config/app -p                            with the differences of the values
  whitewater history /orders/ --from /backup --since 1h        the bursts of the last hour
  whitewater history '/users/*/email' --since 90210 --all --output json)";

constexpr const char* diff_examples = R"(Examples
  whitewater diff /config/ --since 90210
  whitewater diff /config/ --from /backup --since 'yesterday 18:00' --until 10m --names-only)";

constexpr const char* undo_examples =
    R"(It prints its plan, and asks. It writes new revisions, and leaves a key that somebody changes meanwhile. Keys with a lease
are left out. Before it writes, it saves the plan with the old and the new values in a file that only you can read.

Examples
  whitewater undo --revision 90211                                         take back this change
  whitewater undo /orders/ --revision 90211..95022 --only deleted          each key returns as it was deleted
  whitewater undo --namespace shop --to 90210 --revert-changed
  whitewater undo /orders/ --to 90210                                      bring back what was deleted since
  whitewater undo /config/ --to 10m --from /backup --revert-changed --delete-added
  whitewater undo /orders/ --to end --from snapshot.db --exclude /orders/tmp/
  whitewater undo --take-back undo-20260301T140500.000Z.plan

Exit codes
  0 done    1 not confirmed, or keys were left    2 wrong usage    3 no endpoint reachable    4 refused, nothing changed
  5 stopped halfway: run it again    6 other failure)";

Command command_on_the_past(Command command) {
  command.examples = point_help + command.examples;
  command.flags = command.flags + source_flags();
  return selecting_command(std::move(command));
}

Flags undo_flags() {
  return Flags{{"--revision", "N[..M]", "take back the changes of these revisions; without a selection, of all keys"},
               {.name = "--only",
                .value = "KIND",
                .help = "only what was added, changed or deleted",
                .needs = "--revision"},
               {"--to", "POINT", "instead: missing keys come back as they were then"},
               {"--revert-changed", "", "with --to: also give keys that have changed since their earlier values"},
               {"--delete-added", "", "with --to: also delete keys that were added since"},
               {"--resume", "FILE", "instead: finish the undo or the import that has saved this file"},
               {.name = "--take-back", .value = "FILE", .help = "instead: take it back", .excludes = "--resume"}} +
         plan_flags();
}

}  // namespace

Commands undo_commands() {
  const Flag until{"--until", "POINT", "up to this point; by default now"};
  return {command_on_the_past({.name = "history",
                               .summary = "Lists the changes of some keys, sums them up, and shows their bursts.",
                               .examples = history_examples,
                               .run = stoppable<show_history>,
                               .flags = {{"--since", "POINT", "after this point; by default as far back as is known"},
                                         until,
                                         {"--all", "", "list every change, not only the last 20"},
                                         {"--patch", "", "show how each value has changed", "-p"}}}),
          command_on_the_past(
              {.name = "diff",
               .summary = "Shows which keys were added, changed and deleted between two points, and how.",
               .examples = diff_examples,
               .run = stoppable<show_diff>,
               .flags = {{.name = "--since", .value = "POINT", .help = "the earlier point", .is_required = true},
                         until,
                         {"--names-only", "", "show no values"}}}),
          command_on_the_past(
              {.name = "undo",
               .summary =
                   "Takes back some revisions, or brings keys back as they were at a point, while the cluster goes on.",
               .examples = undo_examples,
               .run = stoppable<undo_changes>,
               .flags = undo_flags()})};
}

}  // namespace whitewater::cli
