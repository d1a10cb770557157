#include "cli/long_work.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <utility>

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
    const auto now = Clock::now();
    if (now - shown_at_ < (is_terminal_ ? terminal_interval : line_interval)) return;
    shown_at_ = now;
    is_shown_ = is_terminal_;
    const std::string of = total_bytes == 0 ? "" : " of " + describe_size(total_bytes);
    const std::string text = fmt::format("{}: {}{}", step, describe_size(done_bytes), of);
    std::fputs((is_terminal_ ? "\r\x1b[K" + text : text + "\n").c_str(), stderr);
  };
}

void ProgressLine::clear() {
  if (std::exchange(is_shown_, false)) std::fputs("\r\x1b[K", stderr);
}

std::string describe_size(std::uint64_t bytes) {
  const auto in = [&](unsigned shift) { return static_cast<double>(bytes) / static_cast<double>(1ULL << shift); };
  if (in(30) >= 1) return fmt::format("{:.2f} GiB", in(30));
  return in(20) >= 1 ? fmt::format("{:.1f} MiB", in(20)) : fmt::format("{:.0f} KiB", in(10));
}

}  // namespace whitewater::cli
