#include "net/timer.hpp"

#include <boost/asio/basic_waitable_timer.hpp>
#include <chrono>

namespace whitewater::net {

struct Timer::Backend {
  using Clock = std::chrono::steady_clock;
  explicit Backend(const Executor& executor) : timer(executor, Clock::time_point::max()) {}
  asio::basic_waitable_timer<Clock, asio::wait_traits<Clock>, Executor> timer;
};

Timer::Timer(const Executor& executor) : backend_(std::make_unique<Backend>(executor)) {}
Timer::~Timer() = default;

void Timer::expires_after(base::Duration duration) { backend_->timer.expires_after(duration); }

void Timer::cancel() { backend_->timer.cancel(); }

void Timer::start_wait(Completion<error_code> done) { backend_->timer.async_wait(std::move(done)); }

}  // namespace whitewater::net
