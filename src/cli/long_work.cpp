#include "cli/long_work.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

#include "base/assert.hpp"
#include "cli/print.hpp"

namespace whitewater::cli {
namespace {

constexpr auto terminal_interval = std::chrono::milliseconds(250);
constexpr auto line_interval = std::chrono::seconds(5);

}  // namespace

Stop& work_stop() {
  static Stop stop;
  return stop;
}

void check_not_stopped() {
  if (is_stopped()) throw base::FatalError(base::ExitCode::failure, "interrupted");
}

ProgressLine::ProgressLine() : is_terminal_(::isatty(STDERR_FILENO) == 1) {}

backup::Progress ProgressLine::callback() {
  return [this](const char* step, std::uint64_t done_bytes, std::uint64_t total_bytes) {
    check_not_stopped();
    if (!is_due()) return;
    const std::string of = total_bytes == 0 ? "" : " of " + describe_size(total_bytes);
    show(fmt::format("{}: {}{}\n", step, describe_size(done_bytes), of));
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
    // The terminal must not wrap a long line meanwhile: clear() would not know how far to go up.
    lines = "\x1b[?7l" + lines + "\x1b[?7h";
  }
  std::fputs(lines.c_str(), stderr);
}

void ProgressLine::clear() {
  for (; shown_lines_ > 0; --shown_lines_) std::fputs(shown_lines_ > 1 ? "\r\x1b[K\x1b[A" : "\r\x1b[K", stderr);
}

}  // namespace whitewater::cli
