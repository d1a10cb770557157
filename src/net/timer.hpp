// Timer wraps Asio's steady timer so that its memory layout is the same for io_uring and epoll. Use it only on the
// thread of its executor.
#pragma once

#include <memory>
#include <utility>

#include "net/completion.hpp"

namespace whitewater::net {

class Timer {
 public:
  // Creates a timer that does not expire until expires_after() is called. Creating the first timer or socket of a
  // reactor sets up the reactor's io_uring, and throws boost::system::system_error if the kernel refuses that.
  explicit Timer(const Executor& executor);
  ~Timer();

  // expires_after() and cancel() make all pending waits complete with operation_aborted.
  void expires_after(base::Duration duration);
  void cancel();

  template <class Token>
  auto async_wait(Token&& token) {
    return initiate<error_code>(std::forward<Token>(token), [this](auto done) { start_wait(std::move(done)); });
  }

 private:
  struct Backend;
  void start_wait(Completion<error_code> done);

  std::unique_ptr<Backend> backend_;
};

}  // namespace whitewater::net
