// Files outside the data directory that a running member reads again: options, certificates, tokens, /etc/hosts. Their
// mount may hang, so another thread reads them, and the caller waits only for a while. Any thread.
#pragma once

#include <functional>
#include <string>

#include "base/file_text.hpp"
#include "base/time.hpp"

namespace whitewater::base {

// How long a reactor's thread waits, and how long a thread that has nothing else to do.
inline constexpr Duration reactor_patience = milliseconds(50);
inline constexpr Duration worker_patience = seconds(1);

// What `read` gives for this path. If that takes longer than `patience`, or an earlier read has not ended, it is what the last
// read gave. After some seconds `problem` then says that the file does not answer. The first read of a path is waited for
// that long. `read` may outlive the call.
[[nodiscard]] FileText read_outside(const std::string& path, Duration patience, std::function<FileText()> read);
// The same with read_small_file().
[[nodiscard]] FileText read_outside_file(const std::string& path, std::size_t bytes_max,
                                         Duration patience = reactor_patience);

}  // namespace whitewater::base
