// FailStop ends the process on a FatalError that cannot be handled by an orderly shutdown. Normally a FatalError
// escapes from a task, the other tasks are cancelled, and the reactor rethrows the error. That is impossible in two
// cases:
// - The error is thrown outside any task: in a posted handler, a timer or another thread.
// - The error interrupts an update of the replica. Its state is then inconsistent, so no other task may run.
//
// Those errors reach std::terminate. FailStop then logs the same message and exits with the same code, but runs no
// destructors. For the data on disk this is a crash, which the data is designed to survive. main() owns the object, and
// only one may exist at a time.
#pragma once

#include "base/error.hpp"
#include "server/log_sink.hpp"

namespace whitewater::server {

// Logs `error` as the member's last message, and returns the exit code for it.
[[nodiscard]] int report_end(const base::FatalError& error, ProcessLogSink& sink);
// Waits a few seconds at most for the log outputs to be flushed, and returns `code`. If an output is stalled, it exits
// the process with `code` instead of returning.
[[nodiscard]] int end_with_last_lines(int code, ProcessLogSink& sink);

class FailStop {
 public:
  // `sink` must outlive this object.
  explicit FailStop(ProcessLogSink& sink);
  ~FailStop();
  FailStop(const FailStop&) = delete;
  FailStop& operator=(const FailStop&) = delete;
};

}  // namespace whitewater::server
