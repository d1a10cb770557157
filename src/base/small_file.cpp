#include "base/small_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

namespace whitewater::base {

namespace {

std::string error_text() { return std::strerror(errno); }

}  // namespace

FileText read_small_file(const std::string& path, std::size_t bytes_max) {
  // Does not block when this path is a pipe. A few KiB of a local file do not hold the reactor up.
  const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (fd < 0) return {"", error_text()};
  FileText file;
  struct stat status{};
  if (::fstat(fd, &status) != 0) {
    file.problem = error_text();
  } else if (!S_ISREG(status.st_mode)) {
    file.problem = "it is no regular file";
  } else {
    file.text.resize(std::min(static_cast<std::size_t>(status.st_size), bytes_max) + 1);
    std::size_t size = 0;
    while (size < file.text.size()) {
      const auto got = ::read(fd, file.text.data() + size, file.text.size() - size);
      if (got < 0 && errno == EINTR) continue;
      if (got < 0) file.problem = error_text();
      if (got <= 0) break;
      size += static_cast<std::size_t>(got);
    }
    file.text.resize(size);
    if (size > bytes_max) file.problem = "it is larger than " + std::to_string(bytes_max) + " bytes";
  }
  ::close(fd);
  return file;
}

}  // namespace whitewater::base
