// What `history`, `diff` and `undo` begin with: the selection and the points of their line, the terminal, and the sources.
// Blocks the calling thread.
#pragma once

#include "cli/long_work.hpp"
#include "undo/sources.hpp"

namespace whitewater::cli {

// Both throw WrongLine. Nothing: the flag is not given.
[[nodiscard]] undo::Selection read_selection(const Line& line);
[[nodiscard]] std::optional<undo::Point> read_point(const Line& line, std::string_view flag);

// Whoever read the output has gone, as `head` does. That is not worth a message.
struct OutputClosed {};

// Keeps progress and notes out of each other's way, and out of the output's.
class Console {
 public:
  Console();

  [[nodiscard]] const undo::Observer& observer() const { return observer_; }
  // To standard output. Throws where that fails.
  void print(const std::string& text);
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

// "revision 90210", and the time if the point is one.
[[nodiscard]] std::string describe_point(const undo::Point& point, kv::Revision revision);

}  // namespace whitewater::cli
