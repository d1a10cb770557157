// The `uring` strategy: a ring of the log's own, with registered files, and RWF_DSYNC on every write. Submitted to and
// reaped from one thread, the one that makes it.
#pragma once

#include <functional>
#include <memory>

#include "base/time.hpp"
#include "log/executor.hpp"

struct io_uring;

namespace whitewater::log {

struct UringOptions {
  // How long the kernel may lack the memory to take a write or read; then it fails as if the disk had refused it.
  base::Duration shortage_max = base::seconds(30);
  // A worker of the kernel starts each write of several blocks. That saves this thread's time, and takes another core's.
  bool hands_off_batches = false;
  std::function<int(io_uring*)> submit;  // in place of io_uring_submit, for tests
};

// An errno where the kernel refuses: EPERM (seccomp or sysctl), ENOSYS (kernel), ENOMEM (memory lock limit).
[[nodiscard]] base::Result<std::unique_ptr<LogExecutor>> make_uring_executor(const ExecutorSetup& setup,
                                                                             UringOptions options = {});

// Why the kernel refused io_uring, and what to look at.
[[nodiscard]] std::string describe_uring_refusal(int error);

}  // namespace whitewater::log
