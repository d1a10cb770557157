// PlanRun executes the plan of `undo` or `import`. The order of its steps makes it safe to interrupt at any moment:
//   1. While the caller builds the plan, the old and new value of each key are saved in a draft file. From then on, the
//      plan depends neither on the cluster's history, which may be compacted, nor on the backup.
//   2. PlanRun shows the plan, checks for anything that would prevent it, and asks for confirmation.
//   3. It makes the draft durable under its final name, and prints the commands that resume and revert the plan.
//   4. It writes the keys, with the values from that file.
// The class blocks the calling thread.
#pragma once

#include "cli/undo/plan_report.hpp"
#include "cli/undo/session.hpp"
#include "undo/writer.hpp"

namespace whitewater::cli {

// Returns the flags that PlanRun reads.
[[nodiscard]] Flags plan_flags();

class PlanRun {
 public:
  // Reads the flags that control how `undo` and `import` write, such as --batch and --save-in. Throws WrongLine if one
  // of them is invalid.
  PlanRun(const Line& line, Console& console);
  ~PlanRun();

  // Creates the temporary file that holds the old and new value of each key that `undo` or `import` intends to write.
  // Returns a function that saves one value in that file. Calling begin_draft() again discards the previous file.
  [[nodiscard]] undo::SaveValue begin_draft();

  struct Heading {
    Purpose purpose = Purpose::point;
    std::string title;
    // The revision that `undo` restores the selected keys to. For `import`, it is the cluster's revision before the
    // import.
    kv::Revision revision = 0;
    std::string remarks{};  // Additional lines to print below the plan.
  };
  // Shows the plan, asks for confirmation, saves the plan and writes the keys (steps 2 to 4). Returns the exit code.
  [[nodiscard]] int run(undo::Cluster& cluster, undo::Plan plan, const Heading& heading);

 private:
  class Draft;

  // Shows the writes that `undo` or `import` is about to make, and asks the user to confirm them. Returns an exit code
  // if the command should end without writing.
  [[nodiscard]] std::optional<int> present(undo::Cluster& cluster, const Heading& heading);
  // Saves the planned writes to a file, and then sends them to the cluster. The file lets the user resume or revert
  // them later. Returns the exit code.
  [[nodiscard]] int write(undo::Cluster& cluster, bool is_back);
  [[nodiscard]] int report(const undo::Written& written);
  // Prints text for the user. With --output json it goes to standard error, so that standard output has only the JSON.
  void tell(const std::string& text) { line_.output == Output::json ? console_.say(text) : console_.report(text); }

  const Line& line_;
  Console& console_;
  std::size_t listed_max_;
  std::size_t batch_keys_;
  std::unique_ptr<Draft> draft_;
  undo::Plan plan_;
  boost::json::object json_;
};

}  // namespace whitewater::cli
