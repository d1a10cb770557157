#include "cli/keys/commands.hpp"

#include "cli/client_flags.hpp"
#include "cli/data_flags.hpp"
#include "cli/families.hpp"
#include "cli/undo/plan_run.hpp"

namespace whitewater::cli {

Commands key_commands() {
  const Command del = del_row();
  Command exporting = selecting_command(
      {.name = "export",
       .summary = "Prints keys with their values at one revision, as YAML or JSON. Keys with a lease are left out.",
       .examples = "Examples:\n  whitewater export /config/ >config.yaml\n"
                   "  whitewater export /config/ --at 'yesterday 18:00' --from /backup -o json",
       .run = stoppable<export_keys>,
       .flags = Flags{{"--at", "POINT", "as they were at this revision or time; by default now"}} + source_flags()});
  flag_in(exporting.flags, "--output").help = "yaml or json";
  return {
      client_command(
          {del.name, "Deletes a key, or all keys that start with a prefix; prints how many were deleted.",
           "On a terminal it asks before it deletes more than one key, and prints the command that undoes it.\n"
           "Examples:\n  whitewater del greeting\n  whitewater del --prefix /users/ --dry-run\n"
           "Exit code 1: nothing to delete, or not confirmed.",
           delete_keys, del.arguments,
           del.flags + Flags{write_out_flag(),
                             {"--yes", "", "do not ask", "-y"},
                             {"--dry-run", "", "only print how many keys it would delete"}}}),
      client_command(
          {"ls",
           "Lists one level of keys below a prefix, with their number and size. It reads no values.",
           "Examples:\n  whitewater ls /config/\n  whitewater ls --tree --depth 3\nExit code 1: there is no such key.",
           stoppable<list_keys>,
           {{"[PREFIX]", "by default every key", true}},
           {{"--tree", "", "list all levels"}, {"--depth", "N", "list so many levels"}}}),
      client_command(
          {"edit",
           "Opens a value in $VISUAL or $EDITOR, and writes it unless somebody has changed the key meanwhile.",
           "Example:\n  whitewater edit /config/app\nExit code 1: it was not written, and your text is kept in a file.",
           stoppable<edit_key>,
           {{"KEY", "it is created if it is missing", true}}}),
      exporting,
      selecting_command(
          {.name = "import",
           .summary =
               "Writes the keys of a file as `export` prints it. It shows its plan, asks, and can be taken back.",
           .examples =
               "Examples:\n  whitewater import config.yaml\n"
               "  whitewater import config.yaml /config/ --delete-missing      /config/ becomes exactly the file's\n"
               "It has the exit codes of undo.",
           .run = stoppable<import_keys>,
           .arguments = {{"FILE", "YAML or JSON; - is standard input, and needs --yes or --dry-run"}},
           .flags =
               Flags{{"--delete-missing", "", "also delete the selected keys that the file lacks"}} + plan_flags()})};
}

}  // namespace whitewater::cli
