// Shared setup for the commands that work on a selection of keys, such as `history`, `diff` and `undo`. It parses
// selections and points in time, handles terminal output, and opens the cluster and the backup. It blocks the calling
// thread.
#pragma once

#include "cli/long_work.hpp"
#include "undo/sources.hpp"

namespace whitewater::cli {

// Returns `command` with the SELECTION argument, the selection flags and the client flags added.
[[nodiscard]] Command selecting_command(Command command);
// Returns the flags that name a backup.
[[nodiscard]] Flags source_flags();
// Runs `work` so that SIGINT, SIGTERM and SIGHUP stop it cleanly. Returns its exit code.
[[nodiscard]] int run_stoppable(int (*work)(const Line&), const Line& line);
template <int (*work)(const Line&)>
int stoppable(const Line& line) {
  return run_stoppable(work, line);
}

// What it means if the command line selects no keys: either a usage error, or that all keys are selected.
enum class Unselected : std::uint8_t { wrong_line, all_keys };
// These two functions throw WrongLine for invalid arguments. read_point() returns nullopt if `flag` was not given.
[[nodiscard]] undo::Selection read_selection(const Line& line, Unselected unselected = Unselected::wrong_line);
[[nodiscard]] std::optional<undo::Point> read_point(const Line& line, std::string_view flag);
// Returns the connection flags of `line`, for use in a suggested follow-up command. The password is omitted, and each
// flag is preceded by a space.
[[nodiscard]] std::string connection_flags(const Line& line);
// Returns the `whitewater undo` command line that reverts the revisions in `span` for the keys that `line` selects. If
// `span` has several revisions, the command reverts only changes of the kind `only`.
[[nodiscard]] std::string revert_command(const Line& line, undo::Span span, undo::Kind only = undo::Kind::deleted);

// Long output is printed in pieces of this size.
inline constexpr std::size_t printed_at_once_bytes = 64UL << 10;

// Thrown when the reader of standard output has closed the pipe, as `head` does. The command then exits without a
// message.
struct OutputClosed {};

// Prints a command's output, notes and progress. It erases the progress line before other text, so that they do not
// mix.
class Console {
 public:
  Console();

  [[nodiscard]] const undo::Observer& observer() const { return observer_; }
  // Writes `text` to standard output. Throws OutputClosed or base::FatalError if that fails.
  void print(const std::string& text);
  // Prints text that must not be lost. It goes to standard output, or to standard error if that fails.
  void report(const std::string& text);
  // Prints `question` to standard error, and returns whether the user answers yes.
  [[nodiscard]] bool confirms(const std::string& question);
  // say() and note() write to standard error. note() adds the program's name and a newline.
  void say(const std::string& text);
  void note(const std::string& text) { say("whitewater: " + text + "\n"); }

 private:
  ProgressLine progress_;
  undo::Observer observer_;
};

class UndoSession {
 public:
  enum class Needs : std::uint8_t { cluster, cluster_or_backup };
  UndoSession(const Line& line, const undo::Selection& selection, Needs needs, Console& console);

  // Returns the live cluster, or null if it is unreachable and only the backup is read.
  [[nodiscard]] undo::Cluster* cluster() const { return cluster_.get(); }
  [[nodiscard]] const undo::Sources& sources() const { return *sources_; }

 private:
  std::unique_ptr<undo::Cluster> cluster_;
  std::unique_ptr<undo::Sources> sources_;
};

// Runs `work`, and retries it once if a compaction removes the revisions that it is reading. The retry reads those
// revisions from the backup given with --from, or reports that they are missing.
void despite_compaction(const std::function<void()>& work);

// Formats `time` like "2026-03-01 14:05:00+01:00, 10 min ago". It uses the time zone of `typed`, the user's argument.
[[nodiscard]] std::string describe_time(backup::Time time, std::string_view typed);

}  // namespace whitewater::cli
