// Event: lets one coroutine sleep until another part of the same thread has news for it. A notification that comes
// while nobody waits is kept (one, not a count). Cheaper than a timer used as a condition variable: a notification is
// one post. Owned by whoever notifies or waits; must outlive its waiter. Not for threads other than the reactor's.
#pragma once

#include <boost/asio/any_completion_handler.hpp>
#include <boost/asio/deferred.hpp>
#include <memory>
#include <utility>

#include "base/time.hpp"
#include "net/reactor.hpp"

namespace whitewater::net {

class Event {
 private:
  struct Initiation {
    Event* event;
    template <class CompletionHandler>
    void operator()(CompletionHandler&& handler) const {
      event->start_wait(Handler(std::forward<CompletionHandler>(handler)));
    }
  };

 public:
  explicit Event(Executor executor) : executor_(executor) {}
  ~Event();
  Event(const Event&) = delete;
  Event& operator=(const Event&) = delete;

  // Wakes the waiter at the reactor's next turn, or lets the next wait() return at once.
  void notify();
  // Runs the waiter, if there is one, up to its next wait. Only for a caller that is in the middle of nothing.
  void resume_now();
  // At most one waiter at a time. Throws operation_aborted when the waiting coroutine is cancelled.
  Awaitable<void> wait();
  // The same, for at most `limit`. False: that time has passed.
  Awaitable<bool> wait_for(base::Duration limit);
  // Like wait(), but takes no notice of an earlier notification, and so needs no coroutine of its own. To be awaited at once.
  [[nodiscard]] auto next() {
    is_notified_ = false;
    return asio::async_initiate<const asio::deferred_t, void(error_code)>(Initiation{this}, asio::deferred);
  }
  // wait() without the exception: false when it was cancelled. Needs this_coro::throw_if_cancelled(false).
  Awaitable<bool> wait_no_throw();

  [[nodiscard]] bool has_waiter() const { return static_cast<bool>(waiter_); }

 private:
  using Handler = asio::any_completion_handler<void(error_code)>;
  void start_wait(Handler handler);
  void complete(error_code error);

  Executor executor_;
  Handler waiter_;
  bool is_notified_ = false;
};

}  // namespace whitewater::net
