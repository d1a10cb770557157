// PlanRun: what `undo` and `import` do with a plan, in the order that makes a stop at any moment harmless.
//   1. While the caller plans, both values of each key go into a draft. A compaction or the end of the backup matters no more.
//   2. Show the plan, look for what would stop it, and ask.
//   3. Make the draft durable under its own name, and print the commands that finish it and take it back.
//   4. Write, from that file.
// Blocks the calling thread.
#pragma once

#include "cli/undo/plan_report.hpp"
#include "cli/undo/session.hpp"
#include "undo/writer.hpp"

namespace whitewater::cli {

// Returns the flags that PlanRun reads.
[[nodiscard]] Flags plan_flags();

class PlanRun {
 public:
  // Throws WrongLine.
  PlanRun(const Line& line, Console& console);
  ~PlanRun();

  // Step 1. A second call drops what the first one has saved.
  [[nodiscard]] undo::SaveValue begin_draft();

  struct Heading {
    Purpose purpose = Purpose::point;
    std::string title;
    kv::Revision revision = 0;  // whose state the keys return to; of an import, the one before it
    std::string remarks{};      // lines below the plan
  };
  // Does the steps 2 to 4, and returns the exit code.
  [[nodiscard]] int run(undo::Cluster& cluster, undo::Plan plan, const Heading& heading);

 private:
  class Draft;

  // Step 2. An exit code ends the command.
  [[nodiscard]] std::optional<int> present(undo::Cluster& cluster, const Heading& heading);
  // Steps 3 and 4.
  [[nodiscard]] int write(undo::Cluster& cluster, bool is_back);
  [[nodiscard]] int report(const undo::Written& written);
  // With JSON, standard output has nothing else.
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
