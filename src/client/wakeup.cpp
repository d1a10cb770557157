#include "client/wakeup.hpp"

#include <sys/eventfd.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>

#include "base/assert.hpp"

namespace whitewater::client {

Wakeup::Wakeup() : fd_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) { WW_ASSERT(fd_ >= 0); }

Wakeup::~Wakeup() { ::close(fd_); }

void Wakeup::notify() const {
  const int saved = errno;  // Preserve errno, because this may run in a signal handler.
  const std::uint64_t one = 1;
  // The result is ignored, because the write fails only if the eventfd is already readable.
  [[maybe_unused]] const auto written = ::write(fd_, &one, sizeof one);
  errno = saved;
}

void Wakeup::clear() const {
  std::uint64_t count = 0;
  [[maybe_unused]] const auto got = ::read(fd_, &count, sizeof count);
}

}  // namespace whitewater::client
