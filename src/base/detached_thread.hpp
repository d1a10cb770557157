// start_detached() starts a thread for work that may block forever, and that therefore must never be joined.
#pragma once

#include <pthread.h>

#include <csignal>
#include <functional>
#include <thread>
#include <utility>

namespace whitewater::base {

// Runs `work` on a detached thread with all signals blocked, so that the other threads handle them. As a result, a
// write to a pipe without a reader fails instead of killing the process. `name` must be a string literal of at most 15
// characters.
inline void start_detached(const char* name, std::function<void()> work) {
  sigset_t all;
  sigset_t before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  std::thread([name, work = std::move(work)] {
    ::pthread_setname_np(::pthread_self(), name);
    work();
  }).detach();
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

}  // namespace whitewater::base
