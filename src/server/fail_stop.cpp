#include "server/fail_stop.hpp"

#include <cstdlib>
#include <exception>
#include <mutex>

#include "base/assert.hpp"

namespace whitewater::server {
namespace {

ProcessLogSink* last_line_sink = nullptr;
std::terminate_handler handler_of_bugs = nullptr;

void end_by_failure() {
  // A disk fails for all threads at once. The first one reports it, and the others wait here for the end.
  static std::mutex first;
  first.lock();
  try {
    if (const std::exception_ptr failure = std::current_exception()) std::rethrow_exception(failure);
  } catch (const base::FatalError& error) {
    std::_Exit(report_end(error, *last_line_sink));
  } catch (...) {
    handler_of_bugs();
  }
  handler_of_bugs();
}

}  // namespace

int report_end(const base::FatalError& error, ProcessLogSink& sink) {
  sink.add_stderr();
  sink.error("server", error.what(), {{"exit_code", static_cast<std::uint64_t>(error.code())}});
  sink.flush();
  return static_cast<int>(error.code());
}

FailStop::FailStop(ProcessLogSink& sink) {
  WW_ASSERT(last_line_sink == nullptr);
  last_line_sink = &sink;
  handler_of_bugs = std::set_terminate(end_by_failure);
}

FailStop::~FailStop() {
  std::set_terminate(handler_of_bugs);
  last_line_sink = nullptr;
}

}  // namespace whitewater::server
