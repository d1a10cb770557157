#include "server/fail_stop.hpp"

#include <unistd.h>

#include <cstdlib>
#include <exception>
#include <mutex>

#include "base/assert.hpp"

namespace whitewater::server {
namespace {

// How long the process waits for its last log messages to be written, at a normal exit and after a fatal failure. The
// second wait is shorter because the other threads of a failed process should not keep running for long.
constexpr base::Duration last_lines_time = base::seconds(5);
constexpr base::Duration failure_lines_time = base::seconds(1);

ProcessLogSink* last_line_sink = nullptr;
std::terminate_handler handler_of_bugs = nullptr;

void print_assertion(const char* line) {
  last_line_sink->write_to_stderr(line);
  (void)last_line_sink->flush(failure_lines_time);
}

// Flushes the log and calls the C++ runtime's terminate handler. That handler writes to stderr, which blocks if nobody
// reads the output. The alarm() call makes sure that the process dies after a second anyway.
void end_by_bug() {
  (void)last_line_sink->flush(failure_lines_time);
  ::alarm(1);
  handler_of_bugs();
}

void end_by_failure() {
  // A disk failure hits all threads at once. The first thread reports it, and the others block on this mutex until the
  // process exits.
  static std::mutex first;
  first.lock();
  try {
    if (const std::exception_ptr failure = std::current_exception()) std::rethrow_exception(failure);
  } catch (const base::FatalError& error) {
    const int code = report_end(error, *last_line_sink);
    (void)last_line_sink->flush(failure_lines_time);
    std::_Exit(code);
  } catch (const std::exception& error) {
    // Under systemd, print the error here too, because the output of the C++ runtime's terminate handler has no
    // priority in the journal.
    if (std::getenv("JOURNAL_STREAM") != nullptr)
      last_line_sink->write_to_stderr(std::string("whitewater: unexpected failure: ") + error.what() + "\n");
    end_by_bug();
  } catch (...) {
    end_by_bug();
  }
  end_by_bug();
}

}  // namespace

int report_end(const base::FatalError& error, ProcessLogSink& sink) {
  sink.add_stderr();
  sink.error("server", error.what(), {{"exit_code", static_cast<std::uint64_t>(error.code())}});
  return static_cast<int>(error.code());
}

int end_with_last_lines(int code, ProcessLogSink& sink) {
  // If the last log messages cannot be written in time, their output file or pipe is stalled. Exit immediately then,
  // because a normal exit flushes the C library's streams and would hang on that output.
  if (!sink.flush(last_lines_time)) std::_Exit(code);
  return code;
}

FailStop::FailStop(ProcessLogSink& sink) {
  WW_ASSERT(last_line_sink == nullptr);
  last_line_sink = &sink;
  handler_of_bugs = std::set_terminate(end_by_failure);
  base::print_assertions_by(print_assertion);
}

FailStop::~FailStop() {
  base::print_assertions_by(nullptr);
  std::set_terminate(handler_of_bugs);
  last_line_sink = nullptr;
}

}  // namespace whitewater::server
