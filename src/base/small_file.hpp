// Small files of the local system, read whole: the peers file, resolv.conf, the hosts file. Does not hold the reactor
// up.
#pragma once

#include <string>

namespace whitewater::base {

// The text of a regular file of at most `bytes_max`; otherwise `problem` says why not.
struct FileText {
  std::string text;
  std::string problem;
};
[[nodiscard]] FileText read_small_file(const std::string& path, std::size_t bytes_max);

}  // namespace whitewater::base
