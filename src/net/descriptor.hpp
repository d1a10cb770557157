// Descriptor and Signals let the reactor wait for events other than sockets and timers. Descriptor waits for a file
// descriptor that other code reads and writes, and Signals waits for POSIX signals. Their memory layout is the same for
// io_uring and epoll. Use them only on the thread of their executor.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <memory>
#include <utility>

#include "net/completion.hpp"

namespace whitewater::net {

class Descriptor {
 public:
  enum class Ready : std::uint8_t { to_read, to_write };

  // Takes ownership of `descriptor` until release() is called. Throws boost::system::system_error if the reactor cannot
  // register it.
  Descriptor(const Executor& executor, int descriptor);
  ~Descriptor();

  // Cancels all pending waits and gives up ownership of the file descriptor without closing it.
  void release();

  template <class Token>
  auto async_wait(Ready ready, Token&& token) {
    return initiate<error_code>(std::forward<Token>(token),
                                [this, ready](auto done) { start_wait(ready, std::move(done)); });
  }

 private:
  struct Backend;
  void start_wait(Ready ready, Completion<error_code> done);

  std::unique_ptr<Backend> backend_;
};

// Signals waits for a set of POSIX signals. Their default action is disabled for as long as this object exists.
class Signals {
 public:
  Signals(const Executor& executor, std::initializer_list<int> numbers);
  ~Signals();

  // Waits for the next signal and returns its number.
  Awaitable<int> next();
  // Makes the process ignore these signals until it exits. No other function of this object may be called afterwards.
  void ignore_until_exit();

 private:
  struct Backend;
  std::unique_ptr<Backend> backend_;
};

}  // namespace whitewater::net
