#include "cli/stop.hpp"

#include <poll.h>

#include "client/connection.hpp"

namespace whitewater::cli {
namespace {

std::atomic<Stop*> signalled = nullptr;

}  // namespace

void Stop::request() {
  is_wanted = true;
  wakeup.notify();
}

void Stop::wait(std::chrono::nanoseconds time) const {
  (void)client::wait_until_ready(wakeup.fd(), POLLIN, client::Clock::now() + time);
}

SignalStop::SignalStop(Stop& stop, Second second) {
  signalled = &stop;
  struct sigaction action{};
  action.sa_handler = [](int) {
    if (Stop* stopped = signalled) stopped->request();
  };
  if (second == Second::ends_process) action.sa_flags = static_cast<int>(SA_RESETHAND);
  ::sigaction(SIGINT, &action, &interrupt_before_);
  ::sigaction(SIGTERM, &action, &terminate_before_);
}

SignalStop::~SignalStop() {
  ::sigaction(SIGINT, &interrupt_before_, nullptr);
  ::sigaction(SIGTERM, &terminate_before_, nullptr);
  signalled = nullptr;
}

}  // namespace whitewater::cli
