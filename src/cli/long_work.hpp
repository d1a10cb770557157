// What a command does beside work that takes long: it shows its progress on standard error, and it ends in order on
// SIGINT and SIGTERM, so that nothing half-done is left. A second signal ends the process at once.
#pragma once

#include <string>

#include "backup/input.hpp"
#include "cli/http.hpp"
#include "cli/wakeup.hpp"

namespace whitewater::cli {

void stop_on_signals();
// As a signal does.
void stop_work();
// Readable once the work is to stop.
[[nodiscard]] const Wakeup& stop_wakeup();
[[nodiscard]] bool is_stopped();
// Throws base::FatalError once the work is to stop.
void check_not_stopped();
// Ends early when the work is to stop.
void pause_for(std::chrono::milliseconds time);

// One line that changes on a terminal; elsewhere a line every few seconds. Short work shows nothing.
class ProgressLine {
 public:
  ProgressLine();
  ~ProgressLine() { clear(); }
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;

  // Also calls check_not_stopped(). Valid while this object lives.
  [[nodiscard]] backup::Progress callback();
  // Before anything else is printed.
  void clear();

 private:
  bool is_terminal_;
  bool is_shown_ = false;
  CliClock::time_point shown_at_ = CliClock::now();
};

// "1.5 GiB"
[[nodiscard]] std::string describe_size(std::uint64_t bytes);

}  // namespace whitewater::cli
