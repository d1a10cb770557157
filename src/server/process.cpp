#include "server/process.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>

namespace whitewater::server {
namespace {

sigset_t hangup_alone() {
  sigset_t signals;
  ::sigemptyset(&signals);
  ::sigaddset(&signals, SIGHUP);
  return signals;
}

}  // namespace

void end_on_signals() {
  for (const int signal : {SIGTERM, SIGINT}) std::signal(signal, [](int) { ::_exit(0); });
}

void hold_hangups() {
  const sigset_t signals = hangup_alone();
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  // Threads that a library started before main() do not block SIGHUP, and the signal's default action there would kill
  // the process. So also set it to be ignored. take_hangup() still receives it, because Linux keeps a blocked signal
  // pending even if it is ignored.
  std::signal(SIGHUP, SIG_IGN);
}

bool take_hangup() {
  const sigset_t signals = hangup_alone();
  const timespec no_wait{};
  return ::sigtimedwait(&signals, nullptr, &no_wait) == SIGHUP;
}

std::uint64_t raise_open_files() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return 0;
  rlimit raised = limit;
  raised.rlim_cur = std::max<rlim_t>(limit.rlim_cur, std::min<rlim_t>(limit.rlim_max, open_files_max));
  return ::setrlimit(RLIMIT_NOFILE, &raised) == 0 ? raised.rlim_cur : limit.rlim_cur;
}

}  // namespace whitewater::server
