// Reads files outside the data directory that a running member reloads, such as options, certificates, tokens and
// /etc/hosts. These files may be on a mount that hangs. A background thread therefore does the read, and the caller
// waits only for a limited time. Any thread may call these functions.
#pragma once

#include <functional>
#include <string>

#include "base/file_text.hpp"
#include "base/time.hpp"

namespace whitewater::base {

// The timeouts for reading a file: a short one for event loop (reactor) threads, and a longer one for worker threads
// that have nothing else to do.
inline constexpr Duration reactor_patience = milliseconds(50);
inline constexpr Duration worker_patience = seconds(1);

// Runs `read` on a background thread, and waits up to `patience` for its result. `read` may outlive this call.
//
// On a timeout, or while an earlier read of `path` is stuck, the last completed result is returned instead. The first
// read of a path has no such fallback, so it waits up to five seconds. Once a read has hung for five seconds, the
// result carries an error in FileText::problem.
[[nodiscard]] FileText read_outside(const std::string& path, Duration patience, std::function<FileText()> read);
// Reads the file at `path` with read_small_file() on a background thread, with the timeout behaviour of read_outside().
[[nodiscard]] FileText read_outside_file(const std::string& path, std::size_t bytes_max,
                                         Duration patience = reactor_patience);

}  // namespace whitewater::base
