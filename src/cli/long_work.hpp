// What a command does beside work that takes long: it shows its progress on standard error, and it looks whether the
// work is to stop.
#pragma once

#include <string>

#include "backup/input.hpp"
#include "cli/command.hpp"
#include "cli/print.hpp"
#include "cli/stop.hpp"

namespace whitewater::cli {

// Of all threads of the process.
[[nodiscard]] Stop& work_stop();
[[nodiscard]] inline bool is_stopped() { return work_stop().is_wanted; }
// Throws base::FatalError once the work is to stop.
void check_not_stopped();
// Ends early when the work is to stop.
inline void pause_for(std::chrono::milliseconds time) { work_stop().wait(time); }

// A signal stops the work, and base::FatalError ends it with a message. Returns the exit code.
[[nodiscard]] int run_long_work(const std::function<int()>& work);

// One line that changes on a terminal; elsewhere a line every few seconds. Short work shows nothing.
class ProgressLine {
 public:
  ProgressLine();
  ~ProgressLine() { clear(); }
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;

  // Also calls check_not_stopped(). Valid while this object lives.
  [[nodiscard]] backup::Progress callback(std::string (*describe)(std::uint64_t) = describe_size);
  // Several lines in the place of the one, each with its line feed.
  void show(std::string lines);
  // Before anything else is printed.
  void clear();

 private:
  [[nodiscard]] bool is_due() const;

  bool is_terminal_;
  std::size_t shown_lines_ = 0;  // on a terminal
  Clock::time_point shown_at_ = Clock::now();
};

}  // namespace whitewater::cli
