#include "base/small_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>

#include "base/unique_fd.hpp"

namespace whitewater::base {

namespace {

std::string error_text() { return std::strerror(errno); }

int write_file(const std::string& path, std::string_view bytes, Sync sync) {
  const UniqueFd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (!file.is_open()) return errno;
  const ssize_t written = ::write(file.get(), bytes.data(), bytes.size());
  if (written < 0) return errno;
  if (static_cast<std::size_t>(written) != bytes.size()) return ENOSPC;
  return sync == Sync::yes && ::fsync(file.get()) != 0 ? errno : 0;
}

}  // namespace

FileText read_small_file(const std::string& path, std::size_t bytes_max) {
  // O_NONBLOCK keeps open() from blocking if the path is a named pipe.
  const UniqueFd fd(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (!fd.is_open()) return {"", error_text()};
  FileText file;
  struct stat status{};
  if (::fstat(fd.get(), &status) != 0) {
    file.problem = error_text();
  } else if (!S_ISREG(status.st_mode)) {
    file.problem = "it is no regular file";
  } else {
    file.text.resize(std::min(static_cast<std::size_t>(status.st_size), bytes_max) + 1);
    std::size_t size = 0;
    while (size < file.text.size()) {
      const auto got = ::read(fd.get(), file.text.data() + size, file.text.size() - size);
      if (got < 0 && errno == EINTR) continue;
      if (got < 0) file.problem = error_text();
      if (got <= 0) break;
      size += static_cast<std::size_t>(got);
    }
    file.text.resize(size);
    if (size > bytes_max) file.problem = "it is larger than " + std::to_string(bytes_max) + " bytes";
  }
  return file;
}

int sync_directory(const std::string& path) {
  const UniqueFd folder(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return !folder.is_open() || ::fsync(folder.get()) != 0 ? errno : 0;
}

int replace_file(const std::string& directory, const std::string& name, std::string_view bytes, Sync sync) {
  const std::string path = directory + "/" + name;
  const std::string unfinished = path + ".new";
  int error = write_file(unfinished, bytes, sync);
  if (error == 0 && ::rename(unfinished.c_str(), path.c_str()) != 0) error = errno;
  if (error == 0) return sync == Sync::yes ? sync_directory(directory) : 0;
  ::unlink(unfinished.c_str());
  return error;
}

}  // namespace whitewater::base
