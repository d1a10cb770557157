// For work that must not be left half done: an exception out of it ends the process at once, before any other code sees
// what it has left behind. A member then logs the cause and exits with its code (server/fail_stop.hpp). Any thread.
#pragma once

#include <exception>
#include <utility>

namespace whitewater::base {

// Not `noexcept` alone: some compilers then hide the exception from the handler of std::terminate.
template <class Work>
decltype(auto) or_terminate(Work&& work) noexcept {
  try {
    return std::forward<Work>(work)();
  } catch (...) {
    std::terminate();
  }
}

}  // namespace whitewater::base
