// Support for long-running commands: showing progress on standard error, and checking whether the command should stop.
#pragma once

#include <string>

#include "backup/input.hpp"
#include "cli/command.hpp"
#include "cli/print.hpp"
#include "cli/stop.hpp"

namespace whitewater::cli {

// Returns the stop flag for long-running work, which all threads of the process share.
[[nodiscard]] Stop& work_stop();
[[nodiscard]] inline bool is_stopped() { return work_stop().is_wanted; }
// Throws base::FatalError if a stop has been requested.
void check_not_stopped();
// Sleeps for `time`, but returns early if a stop is requested.
inline void pause_for(std::chrono::milliseconds time) { work_stop().wait(time); }

// Runs `work` and returns its exit code. SIGINT and SIGTERM request a stop through work_stop(). If `work` throws
// base::FatalError, the error is printed and converted to an exit code.
[[nodiscard]] int run_long_work(const std::function<int()>& work);

// Shows progress on standard error. On a terminal it updates one line in place, and elsewhere it prints a line every
// few seconds. It shows nothing if the work finishes quickly.
class ProgressLine {
 public:
  ProgressLine();
  ~ProgressLine() { clear(); }
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;

  // Returns a callback that shows progress and calls check_not_stopped(). The callback must not outlive this object.
  [[nodiscard]] backup::Progress callback(std::string (*describe)(std::uint64_t) = describe_size);
  // Replaces the displayed progress with `lines`. Each line must end with a newline.
  void show(std::string lines);
  // Erases the progress from the terminal. Call this before printing anything else.
  void clear();

 private:
  [[nodiscard]] bool is_due() const;

  bool is_terminal_;
  std::size_t shown_lines_ = 0;  // The number of progress lines that are currently on the terminal.
  Clock::time_point shown_at_ = Clock::now();
};

}  // namespace whitewater::cli
