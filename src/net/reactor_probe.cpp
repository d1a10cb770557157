#include "net/reactor_probe.hpp"

#include <linux/time_types.h>
// This header must come after <linux/time_types.h>, whose types it uses.
#include <liburing/io_uring.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <vector>

#include "base/unique_fd.hpp"

namespace whitewater::net {
namespace {

// The probe uses the same ring size as Asio, so that a memlock limit that is too low for Asio also fails the probe.
constexpr unsigned asio_ring_entries = 16384;
constexpr unsigned probe_ops_max = 256;

constexpr std::array<unsigned, 8> needed_opcodes = {
    IORING_OP_NOP,     IORING_OP_SENDMSG,      IORING_OP_RECVMSG, IORING_OP_ACCEPT,
    IORING_OP_CONNECT, IORING_OP_ASYNC_CANCEL, IORING_OP_TIMEOUT, IORING_OP_POLL_ADD,
};

std::string read_first_line(const char* path) {
  std::ifstream file(path);
  std::string line;
  std::getline(file, line);
  return line;
}

int read_seccomp_mode() {
  std::ifstream status("/proc/self/status");
  for (std::string line; std::getline(status, line);) {
    if (!line.starts_with("Seccomp:")) continue;
    const auto digit = line.find_first_of("0123456789");
    return digit == std::string::npos ? 0 : line[digit] - '0';
  }
  return 0;
}

UringProbe refused(UringCause cause, std::string text) { return {.cause = cause, .text = std::move(text)}; }

// Checks that the kernel supports every operation that Asio needs. Without this check, an unsupported operation would
// fail only when it is first used.
UringProbe check_opcodes(int ring, std::string_view sysctl_value, int seccomp_mode) {
  std::vector<char> memory(sizeof(io_uring_probe) + probe_ops_max * sizeof(io_uring_probe_op));
  auto* probe = reinterpret_cast<io_uring_probe*>(memory.data());
  if (::syscall(__NR_io_uring_register, ring, IORING_REGISTER_PROBE, probe, probe_ops_max) < 0) {
    // A seccomp filter may allow io_uring_setup but refuse io_uring_register.
    if (errno != EINVAL) return classify_uring_setup_error(errno, sysctl_value, seccomp_mode);
    return refused(UringCause::kernel,
                   "the kernel's io_uring cannot be asked for its operations (before 5.6): using epoll");
  }
  for (const auto opcode : needed_opcodes) {
    const bool is_known = opcode <= probe->last_op && (probe->ops[opcode].flags & IO_URING_OP_SUPPORTED) != 0;
    if (is_known) continue;
    return refused(UringCause::opcode, "the kernel's io_uring lacks operation " + std::to_string(opcode) +
                                           " that the reactor needs: using epoll");
  }
  return {};
}

// Checks that io_uring_enter is permitted. A seccomp filter may refuse it even though it allows the other io_uring
// calls.
UringProbe check_enter(int ring, std::string_view sysctl_value, int seccomp_mode) {
  if (::syscall(__NR_io_uring_enter, ring, 0U, 0U, 0U, nullptr, 0UL) < 0) {
    return classify_uring_setup_error(errno, sysctl_value, seccomp_mode);
  }
  return {};
}

}  // namespace

std::string_view next_step(UringCause cause) {
  switch (cause) {
    case UringCause::ok:
      return "";
    case UringCause::seccomp:
      return "allow io_uring_setup, io_uring_enter and io_uring_register in the pod's seccomp profile; "
             "docs/io-uring.md has one";
    case UringCause::sysctl:
      return "set the sysctl kernel.io_uring_disabled to 0 on the node; no seccomp profile helps there";
    case UringCause::kernel:
    case UringCause::opcode:
    case UringCause::burst:
      return "run this member on a node with a newer kernel";
    case UringCause::memlock:
      // The advice points to the container runtime, because a pod cannot raise RLIMIT_MEMLOCK itself. Kubernetes has no
      // setting for it, and granting CAP_IPC_LOCK does not help a non-root process.
      return "raise the limit on locked memory (ulimit -l), which all processes of one user on a machine share. "
             "Kubernetes has no field for it: set LimitMEMLOCK=infinity for the node's container runtime "
             "(containerd.service) and start the pod again. Docker: --ulimit memlock=-1";
    case UringCause::other:
      return "look for the reason in the node's kernel log (dmesg)";
  }
  return "";
}

UringProbe classify_uring_setup_error(int error_number, std::string_view sysctl_value, int seccomp_mode) {
  const bool is_filtered = seccomp_mode != 0;
  const bool is_disabled = sysctl_value.starts_with('1') || sysctl_value.starts_with('2');
  const std::string error_text = std::strerror(error_number);
  if (error_number == ENOMEM) {
    return refused(UringCause::memlock,
                   "io_uring was refused with ENOMEM, RLIMIT_MEMLOCK has no room for the ring: using epoll");
  }
  if (error_number == EPERM || error_number == EACCES) {
    if (is_disabled) {
      return refused(UringCause::sysctl, "io_uring is disabled by the sysctl kernel.io_uring_disabled = " +
                                             std::string(sysctl_value.substr(0, 1)) + ": using epoll");
    }
    return refused(UringCause::seccomp,
                   "io_uring was refused with EPERM by a seccomp profile or another security module: using epoll");
  }
  if (error_number == ENOSYS) {
    // Some container runtimes return ENOSYS for a filtered system call. If the io_uring sysctl exists, the kernel has
    // io_uring, so the filter must be the cause.
    if (is_filtered && !sysctl_value.empty()) {
      return refused(
          UringCause::seccomp,
          "io_uring was refused with ENOSYS although the kernel has it, so by a seccomp profile: using epoll");
    }
    return refused(UringCause::kernel,
                   std::string("io_uring was refused with ENOSYS, the kernel is too old or built without it") +
                       (is_filtered ? ", or a seccomp profile hides it" : "") + ": using epoll");
  }
  return refused(UringCause::other, "io_uring was refused (" + error_text + "): using epoll");
}

UringProbe judge_uring_features(unsigned features) {
  // No feature flag indicates that the kernel accepts submissions while its completion queue is full.
  // IORING_FEAT_RSRC_TAGS stands in for one, because it came with the same release, Linux 5.13.
  if ((features & IORING_FEAT_RSRC_TAGS) != 0) return {.cause = UringCause::ok, .text = "io_uring is available"};
  return refused(UringCause::burst,
                 "before Linux 5.13 io_uring refuses submissions while its completion queue is full, which can cut "
                 "connections in a burst: using epoll");
}

UringProbe probe_uring() {
  const auto sysctl_value = read_first_line("/proc/sys/kernel/io_uring_disabled");
  const auto seccomp_mode = read_seccomp_mode();
  io_uring_params params{};
  const base::UniqueFd ring(static_cast<int>(::syscall(__NR_io_uring_setup, asio_ring_entries, &params)));
  if (!ring.is_open()) return classify_uring_setup_error(errno, sysctl_value, seccomp_mode);
  if (auto opcodes = check_opcodes(ring.get(), sysctl_value, seccomp_mode); !opcodes.ok()) return opcodes;
  if (auto enter = check_enter(ring.get(), sysctl_value, seccomp_mode); !enter.ok()) return enter;
  return judge_uring_features(params.features);
}

}  // namespace whitewater::net
