// Wakes a thread that is waiting for a socket, so that it can stop or handle another request. notify() may be called
// from any thread and from a signal handler.
#pragma once

namespace whitewater::client {

class Wakeup {
 public:
  Wakeup();
  ~Wakeup();
  Wakeup(const Wakeup&) = delete;
  Wakeup& operator=(const Wakeup&) = delete;

  // Returns a descriptor that is readable from a call of notify() until the next call of clear().
  [[nodiscard]] int fd() const { return fd_; }
  void notify() const;
  void clear() const;

 private:
  int fd_;
};

}  // namespace whitewater::client
