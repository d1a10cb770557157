// Timer: Asio's steady timer, with a layout that does not depend on the backend. Used on the thread of its executor.
#pragma once

#include <memory>
#include <utility>

#include "net/completion.hpp"

namespace whitewater::net {

class Timer {
 public:
  // It never expires until expires_after() is called. The first timer or socket of a reactor makes its ring, and throws
  // boost::system::system_error if the kernel refuses that.
  explicit Timer(const Executor& executor);
  ~Timer();

  // Both end the waits with operation_aborted.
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
