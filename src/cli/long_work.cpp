#include "cli/long_work.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <atomic>
#include <csignal>

#include "cli/connection.hpp"

namespace whitewater::cli {
namespace {

constexpr auto terminal_interval = std::chrono::milliseconds(250);
constexpr auto line_interval = std::chrono::seconds(5);

std::atomic<bool> is_work_stopped = false;

}  // namespace

const Wakeup& stop_wakeup() {
  static const Wakeup wakeup;
  return wakeup;
}

void stop_work() {
  is_work_stopped = true;
  stop_wakeup().notify();
}

void stop_on_signals() {
  (void)stop_wakeup();  // a handler must not make it
  struct sigaction action{};
  action.sa_handler = [](int) { stop_work(); };
  action.sa_flags = static_cast<int>(SA_RESETHAND);
  ::sigaction(SIGINT, &action, nullptr);
  ::sigaction(SIGTERM, &action, nullptr);
}

bool is_stopped() { return is_work_stopped; }

void check_not_stopped() {
  if (is_stopped()) throw base::FatalError(base::ExitCode::failure, "interrupted");
}

void pause_for(std::chrono::milliseconds time) {
  (void)wait_until_ready(stop_wakeup().fd(), POLLIN, CliClock::now() + time);
}

ProgressLine::ProgressLine() : is_terminal_(::isatty(STDERR_FILENO) == 1) {}

backup::Progress ProgressLine::callback() {
  return [this](const char* step, std::uint64_t done_bytes, std::uint64_t total_bytes) {
    check_not_stopped();
    const auto now = CliClock::now();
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
