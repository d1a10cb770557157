// This probe finds out whether the process can run Asio on io_uring. The launcher runs it once, before any reactor
// exists. The probe sets up a ring as Asio does, checks that the kernel supports the operations that Asio's sockets and
// timers need, calls io_uring_enter once, and closes the ring.
//
// If io_uring is unusable, the probe derives the cause from errno, the sysctl and the process's seccomp mode. It also
// provides a sentence for the log and advice for the operator. It uses neither Asio nor liburing's functions. It does
// not choose the Raft log's write strategy, for which the log has its own probe.
#pragma once

#include <string>
#include <string_view>

namespace whitewater::net {

enum class UringCause {
  ok,
  // A seccomp filter returns EPERM or ENOSYS, as the default profiles of containerd >= 2.0 and Docker >= 25 do.
  seccomp,
  // The sysctl kernel.io_uring_disabled is 1 or 2.
  sysctl,
  // The kernel has no io_uring, or is too old.
  kernel,
  // The kernel has io_uring, but lacks an operation that Asio needs.
  opcode,
  // The kernel is older than Linux 5.13. Its io_uring rejects new operations whenever the completion queue is full.
  burst,
  // The ring does not fit within RLIMIT_MEMLOCK, which all processes of a user share.
  memlock,
  // The test of io_uring failed with an errno that points to none of the known causes.
  other,
};

// Returns advice for the operator on how to make io_uring usable, given the cause of the failure. Returns an empty
// string for `ok`.
[[nodiscard]] std::string_view next_step(UringCause cause);

struct UringProbe {
  UringCause cause = UringCause::ok;
  // One sentence for the log that states what was refused, and by what.
  std::string text;
  [[nodiscard]] bool ok() const { return cause == UringCause::ok; }
};

[[nodiscard]] UringProbe probe_uring();

// Decides from the `features` that io_uring_setup reported whether io_uring is recent enough. Unlike the kernel's
// version, the flags are also reliable if a distribution has backported io_uring.
[[nodiscard]] UringProbe judge_uring_features(unsigned features);

// Returns the cause of a failed io_uring_setup. `sysctl_value` is the content of /proc/sys/kernel/io_uring_disabled, or
// "" if that file does not exist. `seccomp_mode` is the Seccomp field of /proc/self/status (0 none, 1 strict, 2
// filter).
[[nodiscard]] UringProbe classify_uring_setup_error(int error_number, std::string_view sysctl_value, int seccomp_mode);

}  // namespace whitewater::net
