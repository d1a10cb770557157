// A thread for work that may never end, so that nobody may wait for it.
#pragma once

#include <pthread.h>

#include <csignal>
#include <functional>
#include <thread>
#include <utility>

namespace whitewater::base {

// It takes no signal: those are for the other threads. So a pipe without a reader fails its write, and does not end the process.
// `name` is a literal of at most 15 characters.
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
