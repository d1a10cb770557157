#include "server/status/usage.hpp"

#include <dirent.h>
#include <sys/resource.h>
#include <unistd.h>

#include <fstream>

#include "log/volume.hpp"

namespace whitewater::server {

std::uint64_t count_open_fds() {
  DIR* directory = ::opendir("/proc/self/fd");
  if (directory == nullptr) return 0;
  std::uint64_t count = 0;
  while (::readdir(directory) != nullptr) ++count;
  ::closedir(directory);
  return count < 3 ? 0 : count - 3;  // ".", ".." and the directory itself
}

Usage usage_now(const std::string& data_dir) {
  Usage usage;
  rusage used{};
  ::getrusage(RUSAGE_SELF, &used);
  const auto seconds = [](const timeval& t) {
    return static_cast<double>(t.tv_sec) + static_cast<double>(t.tv_usec) * 1e-6;
  };
  usage.cpu_seconds = seconds(used.ru_utime) + seconds(used.ru_stime);
  std::ifstream statm("/proc/self/statm");
  std::uint64_t total_pages = 0;
  std::uint64_t resident_pages = 0;
  statm >> total_pages >> resident_pages;
  const auto page_bytes = static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
  usage.virtual_bytes = total_pages * page_bytes;
  usage.resident_bytes = resident_pages * page_bytes;
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) == 0) usage.max_fds = limit.rlim_cur;
  if (const log::VolumeSpace volume = log::volume_space(data_dir); volume.is_known()) {
    usage.volume_bytes = static_cast<std::int64_t>(volume.total_bytes);
    usage.volume_free_bytes = static_cast<std::int64_t>(volume.free_bytes);
  }
  return usage;
}

}  // namespace whitewater::server
