// Wakes a thread that waits for a socket, for its stop or another request. Any thread and any signal handler may notify.
#pragma once

namespace whitewater::client {

class Wakeup {
 public:
  Wakeup();
  ~Wakeup();
  Wakeup(const Wakeup&) = delete;
  Wakeup& operator=(const Wakeup&) = delete;

  // Readable from notify() until clear().
  [[nodiscard]] int fd() const { return fd_; }
  void notify() const;
  void clear() const;

 private:
  int fd_;
};

}  // namespace whitewater::client
