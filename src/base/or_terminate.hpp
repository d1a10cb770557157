// or_terminate() runs work that must not be left half done. If the work throws, the process terminates at once, before
// other code can see the inconsistent state. A member then logs the cause and exits with the matching exit code
// (server/fail_stop.hpp). It may be called from any thread.
#pragma once

#include <exception>
#include <utility>

namespace whitewater::base {

// Runs `work`, and calls std::terminate if it throws. The explicit catch is needed because, with `noexcept` alone, some
// compilers hide the exception from the terminate handler.
template <class Work>
decltype(auto) or_terminate(Work&& work) noexcept {
  try {
    return std::forward<Work>(work)();
  } catch (...) {
    std::terminate();
  }
}

}  // namespace whitewater::base
