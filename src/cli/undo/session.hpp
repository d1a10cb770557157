// What the commands on selections of keys begin with: the selection and the points of their line, the terminal, and the
// sources. Blocks the calling thread.
#pragma once

#include "cli/long_work.hpp"
#include "undo/sources.hpp"

namespace whitewater::cli {

// Adds the flags of a selection and of the client to a command.
[[nodiscard]] Command selecting_command(Command command);
// Returns the flags that name a backup.
[[nodiscard]] Flags source_flags();
// Runs a command that a signal or a hang-up stops in good order. Returns its exit code.
[[nodiscard]] int run_stoppable(int (*work)(const Line&), const Line& line);
template <int (*work)(const Line&)>
int stoppable(const Line& line) {
  return run_stoppable(work, line);
}

// What a line without a selection means.
enum class Unselected : std::uint8_t { wrong_line, all_keys };
// Both throw WrongLine. Nothing: the flag is not given.
[[nodiscard]] undo::Selection read_selection(const Line& line, Unselected unselected = Unselected::wrong_line);
[[nodiscard]] std::optional<undo::Point> read_point(const Line& line, std::string_view flag);
// Returns the flags by which this command has reached the cluster, but no password, each with a blank before it.
[[nodiscard]] std::string connection_flags(const Line& line);
// Returns the `undo` command for `span` and the selection of `line`. A span of several revisions is limited to changes of kind `only`.
[[nodiscard]] std::string revert_command(const Line& line, undo::Span span, undo::Kind only = undo::Kind::deleted);

// Long output is printed in pieces of this size.
inline constexpr std::size_t printed_at_once_bytes = 64UL << 10;

// Whoever read the output has gone, as `head` does. That is not worth a message.
struct OutputClosed {};

// Keeps progress and notes out of each other's way, and out of the output's.
class Console {
 public:
  Console();

  [[nodiscard]] const undo::Observer& observer() const { return observer_; }
  // To standard output. Throws where that fails.
  void print(const std::string& text);
  // Prints a report that must not get lost: to standard error if standard output is closed.
  void report(const std::string& text);
  // Asks on standard error, and returns whether the answer is yes.
  [[nodiscard]] bool confirms(const std::string& question);
  // Both go to standard error, a note with the program's name before it.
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

  // Null: it does not answer, and the backup is read alone.
  [[nodiscard]] undo::Cluster* cluster() const { return cluster_.get(); }
  [[nodiscard]] const undo::Sources& sources() const { return *sources_; }

 private:
  std::unique_ptr<undo::Cluster> cluster_;
  std::unique_ptr<undo::Sources> sources_;
};

// Does `work` once more if a compaction removes the history that it reads. It then finds the backup, or says what is missing.
void despite_compaction(const std::function<void()>& work);

// Returns "2026-03-01 14:05:00+01:00, 10 min ago", in the zone of the point that was `typed`.
[[nodiscard]] std::string describe_time(backup::Time time, std::string_view typed);

}  // namespace whitewater::cli
