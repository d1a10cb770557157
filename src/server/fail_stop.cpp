#include "server/fail_stop.hpp"

#include <unistd.h>

#include <cstdlib>
#include <exception>
#include <mutex>

#include "base/assert.hpp"

namespace whitewater::server {
namespace {

// For an output of the log that stands still. After a failure other threads run on meanwhile, so that wait is short.
constexpr base::Duration last_lines_time = base::seconds(5);
constexpr base::Duration failure_lines_time = base::seconds(1);

ProcessLogSink* last_line_sink = nullptr;
std::terminate_handler handler_of_bugs = nullptr;

void print_assertion(const char* line) {
  last_line_sink->write_to_stderr(line);
  (void)last_line_sink->flush(failure_lines_time);
}

// The runtime's handler writes to stderr itself. The alarm ends the process if that stands still.
void end_by_bug() {
  (void)last_line_sink->flush(failure_lines_time);
  ::alarm(1);
  handler_of_bugs();
}

void end_by_failure() {
  // A disk fails for all threads at once. The first one reports it, and the others wait here for the end.
  static std::mutex first;
  first.lock();
  try {
    if (const std::exception_ptr failure = std::current_exception()) std::rethrow_exception(failure);
  } catch (const base::FatalError& error) {
    const int code = report_end(error, *last_line_sink);
    (void)last_line_sink->flush(failure_lines_time);
    std::_Exit(code);
  } catch (const std::exception& error) {
    // The lines of the runtime's handler have no priority in the journal.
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
  // The C library would wait for a stuck file once more.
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
