// What a reactor waits for besides sockets and timers: a descriptor that somebody else reads and writes, and signals. Their
// layout does not depend on the backend. Used on the thread of their executor.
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

  // Owns `descriptor` until release(). Throws boost::system::system_error if the reactor cannot take it.
  Descriptor(const Executor& executor, int descriptor);
  ~Descriptor();

  // Ends the waits, and leaves the descriptor open.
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

// The signals lose their default action for as long as this object lives.
class Signals {
 public:
  Signals(const Executor& executor, std::initializer_list<int> numbers);
  ~Signals();

  // The number of the next one.
  Awaitable<int> next();
  // From now on these signals do nothing. The last call on this object.
  void ignore_until_exit();

 private:
  struct Backend;
  std::unique_ptr<Backend> backend_;
};

}  // namespace whitewater::net
