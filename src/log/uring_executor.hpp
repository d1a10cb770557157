// This executor implements the `uring` write strategy. It uses an io_uring that is dedicated to the log, with
// registered files and with RWF_DSYNC on every write. Only the thread that created it may submit and reap.
#pragma once

#include <functional>
#include <memory>

#include "base/time.hpp"
#include "log/executor.hpp"

struct io_uring;

namespace whitewater::log {

struct UringOptions {
  // How long a write or read is retried while the kernel lacks the memory to accept it. After that, the operation fails
  // like a disk error.
  base::Duration shortage_max = base::seconds(30);
  // Whether writes of more than one block are handed to a kernel worker (IOSQE_ASYNC). That moves CPU time from the
  // submitting thread to another core.
  bool hands_off_batches = false;
  std::function<int(io_uring*)> submit;  // Tests can set this function to replace io_uring_submit.
};

// Creates the io_uring executor. If the kernel refuses, returns the errno: EPERM (blocked by seccomp or a sysctl),
// ENOSYS (no kernel support) or ENOMEM (memory lock limit).
[[nodiscard]] base::Result<std::unique_ptr<LogExecutor>> make_uring_executor(const ExecutorSetup& setup,
                                                                             UringOptions options = {});

// Returns a message for the operator that explains this errno from io_uring's setup and names the setting to check.
[[nodiscard]] std::string describe_uring_refusal(int error);

}  // namespace whitewater::log
