#include "cli/long_work.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>

#include "base/assert.hpp"
#include "cli/output.hpp"
#include "cli/print.hpp"

namespace whitewater::cli {
namespace {

constexpr auto terminal_interval = std::chrono::milliseconds(250);
constexpr auto line_interval = std::chrono::seconds(5);

int exit_for(base::ExitCode code) {
  switch (code) {
    case base::ExitCode::usage:
      return CliExit::usage;
    case base::ExitCode::network:
      return CliExit::unreachable;
    case base::ExitCode::data_directory:
    case base::ExitCode::corrupt:
    case base::ExitCode::newer_format:
      return CliExit::refused;
    default:
      return CliExit::failure;
  }
}

}  // namespace

Stop& work_stop() {
  static Stop stop;
  return stop;
}

void check_not_stopped() {
  if (is_stopped()) throw base::FatalError(base::ExitCode::failure, "interrupted");
}

int run_long_work(const std::function<int()>& work) {
  (void)std::signal(SIGPIPE, SIG_IGN);
  const SignalStop on_signal(work_stop(), SignalStop::Second::ends_process);
  try {
    return work();
  } catch (const base::FatalError& error) {
    return complain(exit_for(error.code()), error.what());
  } catch (const std::filesystem::filesystem_error& error) {
    return complain(CliExit::failure, error.what());
  }
}

ProgressLine::ProgressLine() : is_terminal_(::isatty(STDERR_FILENO) == 1) {}

backup::Progress ProgressLine::callback(std::string (*describe)(std::uint64_t)) {
  return [this, describe](const char* step, std::uint64_t done, std::uint64_t total) {
    check_not_stopped();
    if (!is_due()) return;
    if (done == 0 && total == 0) return show(fmt::format("{}\n", step));
    show(fmt::format("{}: {}{}\n", step, describe(done), total == 0 ? "" : " of " + describe(total)));
  };
}

bool ProgressLine::is_due() const {
  return Clock::now() - shown_at_ >= (is_terminal_ ? terminal_interval : line_interval);
}

void ProgressLine::show(std::string lines) {
  WW_ASSERT(lines.ends_with('\n'));
  if (!is_due()) return;
  shown_at_ = Clock::now();
  if (is_terminal_) {
    clear();
    shown_lines_ = static_cast<std::size_t>(std::ranges::count(lines, '\n'));
    lines.pop_back();
    // Turn off line wrapping while printing. If a long line wrapped, clear() would not know how many rows to erase.
    lines = "\x1b[?7l" + lines + "\x1b[?7h";
  }
  std::fputs(lines.c_str(), stderr);
}

void ProgressLine::clear() {
  for (; shown_lines_ > 0; --shown_lines_) std::fputs(shown_lines_ > 1 ? "\r\x1b[K\x1b[A" : "\r\x1b[K", stderr);
}

}  // namespace whitewater::cli
