#include "options/limits.hpp"

#include <sched.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <limits>
#include <optional>
#include <string_view>
#include <vector>

namespace whitewater::options {
namespace {

// Returns up to two leading numbers from a cgroup file. A cgroup without a limit reports "max" or -1, which yields no
// number. For memory, cgroup v1 reports almost 2^63 instead.
std::vector<std::uint64_t> read_numbers(const std::string& path) {
  std::ifstream file(path);
  std::vector<std::uint64_t> numbers;
  for (std::int64_t number = 0; numbers.size() < 2 && file >> number && number >= 0;) numbers.push_back(number);
  return numbers;
}

// Returns whether the comma-separated list `controllers` contains `name`. The list is the middle field of a line in
// /proc/self/cgroup, such as "4:cpu,memory:/path".
bool has_controller(std::string_view controllers, std::string_view name) {
  while (true) {
    const std::size_t comma = controllers.find(',');
    if (controllers.substr(0, comma) == name) return true;
    if (comma == std::string_view::npos) return false;
    controllers.remove_prefix(comma + 1);
  }
}

// Returns the directories of this process's cgroups and their parents, any of which may set a limit for `controller`.
// Inside a container, /proc may show the host's cgroup path, whose directories do not exist here. The container's own
// cgroup is then the root of the mount.
std::vector<std::string> group_folders(const std::string& root, const std::string& controller) {
  std::vector<std::string> folders;
  std::ifstream groups(root + "/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    const std::size_t first = line.find(':');
    const std::size_t second = first == std::string::npos ? first : line.find(':', first + 1);
    if (second == std::string::npos) continue;
    const std::string_view controllers = std::string_view(line).substr(first + 1, second - first - 1);
    if (!controllers.empty() && !has_controller(controllers, controller)) continue;
    const std::string mount = root + "/sys/fs/cgroup" + (controllers.empty() ? "" : "/" + controller);
    for (std::string group = line.substr(second + 1);; group.erase(group.rfind('/') + 1)) {
      while (group.ends_with('/')) group.pop_back();
      folders.push_back(mount + group + "/");
      if (group.empty()) break;
    }
  }
  return folders;
}

std::uint64_t machine_memory() {
  const long pages = ::sysconf(_SC_PHYS_PAGES);
  const long page_bytes = ::sysconf(_SC_PAGESIZE);
  if (pages <= 0 || page_bytes <= 0) return std::numeric_limits<std::uint64_t>::max();
  return static_cast<std::uint64_t>(pages) * static_cast<std::uint64_t>(page_bytes);
}

std::uint64_t machine_cores() {
  cpu_set_t allowed;
  if (::sched_getaffinity(0, sizeof allowed, &allowed) == 0) return CPU_COUNT(&allowed);
  // sched_getaffinity() fails if the machine has more cores than cpu_set_t can hold.
  return std::max(::sysconf(_SC_NPROCESSORS_ONLN), 1L);
}

}  // namespace

std::uint64_t find_memory_limit(const std::string& root) {
  constexpr std::uint64_t mib = 1UL << 20;
  std::uint64_t limit = machine_memory();
  for (const std::string& folder : group_folders(root, "memory")) {
    for (const char* file : {"memory.max", "memory.limit_in_bytes"}) {
      if (const auto bytes = read_numbers(folder + file); !bytes.empty()) limit = std::min(limit, bytes.front());
    }
  }
  return std::max(limit / mib, std::uint64_t{1}) * mib;
}

std::uint64_t find_open_files() {
  rlimit limit{};
  return ::getrlimit(RLIMIT_NOFILE, &limit) == 0 ? std::min<std::uint64_t>(limit.rlim_max, 1'048'576) : 0;
}

std::uint64_t find_cores(const std::string& root) {
  std::uint64_t cores = machine_cores();
  for (const std::string& folder : group_folders(root, "cpu")) {
    std::vector<std::uint64_t> quota_and_period = read_numbers(folder + "cpu.max");
    for (const char* file : {"cpu.cfs_quota_us", "cpu.cfs_period_us"}) {
      if (const auto number = read_numbers(folder + file); !number.empty()) quota_and_period.push_back(number.front());
    }
    if (quota_and_period.size() == 2 && quota_and_period[1] > 0)
      cores = std::min(cores, quota_and_period[0] / quota_and_period[1]);
  }
  return std::max<std::uint64_t>(cores, 1);
}

}  // namespace whitewater::options
