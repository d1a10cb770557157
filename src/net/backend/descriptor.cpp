#include "net/descriptor.hpp"

#include <boost/asio/basic_signal_set.hpp>
#include <boost/asio/posix/basic_stream_descriptor.hpp>

namespace whitewater::net {

struct Descriptor::Backend {
  Backend(const Executor& executor, int number) : descriptor(executor, number) {}
  asio::posix::basic_stream_descriptor<Executor> descriptor;
};

Descriptor::Descriptor(const Executor& executor, int descriptor)
    : backend_(std::make_unique<Backend>(executor, descriptor)) {}
Descriptor::~Descriptor() = default;

void Descriptor::release() { backend_->descriptor.release(); }

void Descriptor::start_wait(Ready ready, Completion<error_code> done) {
  using Base = asio::posix::descriptor_base;
  backend_->descriptor.async_wait(ready == Ready::to_read ? Base::wait_read : Base::wait_write, std::move(done));
}

struct Signals::Backend {
  explicit Backend(const Executor& executor) : signals(executor) {}
  asio::basic_signal_set<Executor> signals;
};

Signals::Signals(const Executor& executor, std::initializer_list<int> numbers)
    : backend_(std::make_unique<Backend>(executor)) {
  for (const int number : numbers) backend_->signals.add(number);
}
Signals::~Signals() = default;

// Asio restores a signal's default action when its signal set is destroyed, so this function deliberately never frees
// the set. The static pointer keeps leak checkers from reporting it.
void Signals::ignore_until_exit() {
  [[maybe_unused]] static const Backend* volatile kept = nullptr;
  kept = backend_.release();
}

Awaitable<int> Signals::next() { return backend_->signals.async_wait(use_awaitable); }

}  // namespace whitewater::net
