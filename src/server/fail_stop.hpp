// How a FatalError ends a member. One that leaves a task cancels the others, and comes out of the reactor when they have
// ended. That way is closed to one from a posted handler, a timer or another thread, which has no task, and to one from
// the middle of the replica's work, after which no task may run. Those reach std::terminate. FailStop then writes the
// same line and exits with the same code, but destroys nothing: to the disk that is a crash, which it is made to survive.
// Owned by main, one at a time.
#pragma once

#include "base/error.hpp"
#include "server/log_sink.hpp"

namespace whitewater::server {

// Writes the member's last line, and returns its exit code.
[[nodiscard]] int report_end(const base::FatalError& error, ProcessLogSink& sink);
// Waits some seconds at most for the log's outputs, and returns `code`. If one stands still, it ends the process with that code.
[[nodiscard]] int end_with_last_lines(int code, ProcessLogSink& sink);

class FailStop {
 public:
  // `sink` outlives it.
  explicit FailStop(ProcessLogSink& sink);
  ~FailStop();
  FailStop(const FailStop&) = delete;
  FailStop& operator=(const FailStop&) = delete;
};

}  // namespace whitewater::server
