// These functions read the files outside the data directory that a running member reloads, such as options,
// certificates, tokens and /etc/hosts. Their mount may hang, so a background thread reads them, and the caller waits
// only for a limited time. They may be called from any thread.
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

// Runs `read` on a background thread and returns its result. If that takes longer than the timeout `patience`, or an
// earlier read of `path` is still stuck, returns the result of the last completed read instead. Once a read has hung
// for five seconds, `problem` reports that. The first read of a path has no earlier result, so it waits up to those
// five seconds. `read` may outlive this call.
[[nodiscard]] FileText read_outside(const std::string& path, Duration patience, std::function<FileText()> read);
// Reads the file at `path` with read_small_file() on a background thread, with the timeout behaviour of read_outside().
[[nodiscard]] FileText read_outside_file(const std::string& path, std::size_t bytes_max,
                                         Duration patience = reactor_patience);

}  // namespace whitewater::base
