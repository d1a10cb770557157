// How memory is divided, and which limit counts. The control groups are files in a folder of the test's own.
#include "options/memory_budget.hpp"

#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "catch.hpp"
#include "options/limits.hpp"
#include "options/open_files.hpp"

using namespace whitewater::options;

namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t mib = 1UL << 20;
// The largest request as base64 in JSON, and as a command.
constexpr std::uint64_t request_body_bytes = 3 * mib;
constexpr std::uint64_t command_bytes = 2 * mib;

// A folder with the files that the kernel shows of control groups.
class Kernel {
 public:
  explicit Kernel(const std::string& own_groups) {
    std::string pattern = (fs::temp_directory_path() / "whitewater-memory-XXXXXX").string();
    root_ = ::mkdtemp(pattern.data());
    write("proc/self/cgroup", own_groups);
  }
  ~Kernel() { fs::remove_all(root_); }
  Kernel(const Kernel&) = delete;
  Kernel& operator=(const Kernel&) = delete;

  void write(const std::string& path, const std::string& text) const {
    fs::create_directories(fs::path(root_ + "/" + path).parent_path());
    std::ofstream(root_ + "/" + path) << text << "\n";
  }
  [[nodiscard]] std::uint64_t limit() const { return find_memory_limit(root_); }
  [[nodiscard]] std::uint64_t cores() const { return find_cores(root_); }

 private:
  std::string root_;
};

std::uint64_t of_clients(const MemoryBudget& budget) {
  return budget.bodies.guaranteed_bytes + budget.answers.guaranteed_bytes + budget.connections.guaranteed_bytes +
         budget.pool_bytes_min + budget.recent_changes_bytes + budget.events.guaranteed_bytes;
}

std::uint64_t sum(const MemoryBudget& budget) {
  return of_clients(budget) + budget.index_bytes + budget.reserve_bytes + budget.proposals_bytes +
         budget.uncommitted_bytes + budget.entry_cache_bytes + budget.overlay_bytes +
         static_cast<std::uint64_t>(budget.write_buffers) * budget.write_buffer_bytes + budget.block_cache_bytes +
         budget.record_cache_bytes;
}

}  // namespace

TEST_CASE("all shares and the process itself fit into the memory, with room for the index") {
  for (std::uint64_t memory = memory_bytes_min; memory <= 64'000 * mib; memory += memory / 7) {
    INFO(memory / mib << " MiB");
    const MemoryBudget budget = share_memory(memory);
    CHECK(sum(budget) == memory);
    CHECK(of_clients(budget) == memory / 8 * 3);
    CHECK(budget.pool_bytes(budget.index_bytes) == budget.pool_bytes_min);
    CHECK(budget.pool_bytes(0) < budget.pool_bytes_min + budget.index_bytes);
    CHECK(budget.connections.limit(budget.pool_bytes(0)) > memory / 3);
    CHECK(budget.index_bytes > memory / 4);
    CHECK(budget.index_bytes < memory / 2);
  }
  CHECK(share_memory(256 * mib).index_bytes == 88 * mib);
}

TEST_CASE("the smallest container takes the largest request and an answer that holds it") {
  const MemoryBudget budget = share_memory(memory_bytes_min);
  CHECK(budget.bodies.guaranteed_bytes >= request_body_bytes);
  CHECK(budget.proposals_bytes >= command_bytes);
  CHECK(budget.uncommitted_bytes >= command_bytes);
  CHECK(budget.watch_response_bytes >= 2 * command_bytes);
  CHECK(16 * mib + command_bytes <= budget.answers.limit(budget.pool_bytes_min));
}

TEST_CASE("with less memory than is supported the shares stay usable") {
  CHECK(share_memory(1).pool_bytes_min == share_memory(memory_bytes_min).pool_bytes_min);
}

TEST_CASE("where there is plenty of memory the shares do not depend on it") {
  for (const std::uint64_t memory : {4096 * mib, 500'000 * mib, 0 * mib}) {
    const MemoryBudget budget = share_memory(memory);
    CHECK(budget.watch_response_bytes == 64 * mib);
    CHECK(budget.proposals_bytes == 64 * mib);
    CHECK(budget.uncommitted_bytes == 64 * mib);
    CHECK(budget.entry_cache_bytes == 64 * mib);
    CHECK(budget.overlay_bytes == 64 * mib);
    CHECK(budget.write_buffer_bytes == 8 * mib);
    CHECK(budget.write_buffers == 6);
    CHECK(budget.block_cache_bytes == 8 * mib);
  }
}

TEST_CASE("the cache of records grows with the memory, up to 4 GiB") {
  CHECK(share_memory(2048 * mib).record_cache_bytes == 128 * mib);
  CHECK(share_memory(16'384 * mib).record_cache_bytes == 1024 * mib);
  CHECK(share_memory(500'000 * mib).record_cache_bytes == 4096 * mib);
}

TEST_CASE("the limit on connections follows the memory and the open files") {
  CHECK(fitting_connections(256 * mib, 1'000'000) == 2 * fitting_connections(128 * mib, 1'000'000));
  CHECK(fitting_connections(16'384 * mib, 1'000'000) > 100'000);
  CHECK(fitting_connections(16'384 * mib, 20'000) == 10'000);
}

TEST_CASE("a quota of CPU time counts as the cores that it fills") {
  const Kernel second("0::/pods/one");
  const std::uint64_t machine = second.cores();
  second.write("sys/fs/cgroup/pods/one/cpu.max", "max 100000");
  CHECK(second.cores() == machine);
  second.write("sys/fs/cgroup/pods/cpu.max", "190000 100000");
  CHECK(second.cores() == 1);
  const Kernel first("3:cpu,cpuacct:/one");
  first.write("sys/fs/cgroup/cpu/one/cpu.cfs_period_us", "100000");
  first.write("sys/fs/cgroup/cpu/one/cpu.cfs_quota_us", "-1");
  CHECK(first.cores() == machine);
  first.write("sys/fs/cgroup/cpu/one/cpu.cfs_quota_us", "20000");
  CHECK(first.cores() == 1);
}

TEST_CASE("network threads take half of the cores, and none where cores or memory are short") {
  for (const auto& [cores, threads] : {std::pair{0, 0U}, {2, 0}, {3, 1}, {4, 2}, {8, 4}, {16, 8}, {128, 8}}) {
    CHECK(default_network_threads(cores, 4096 * mib) == threads);
  }
  CHECK(default_network_threads(16, 128 * mib) == 0);
  CHECK(default_network_threads(16, 512 * mib) == 2);
}

TEST_CASE("version 2: the smallest limit of the own group and its parents counts") {
  const Kernel kernel("0::/pods/one");
  CHECK(kernel.limit() > 0);  // the machine's
  kernel.write("sys/fs/cgroup/pods/one/memory.max", "max");
  const std::uint64_t machine = kernel.limit();
  kernel.write("sys/fs/cgroup/pods/one/memory.max", "20971520");
  CHECK(kernel.limit() == 20 * mib);
  kernel.write("sys/fs/cgroup/pods/memory.max", "10485760");
  CHECK(kernel.limit() == 10 * mib);
  kernel.write("sys/fs/cgroup/pods/memory.max", "max");
  kernel.write("sys/fs/cgroup/pods/other/memory.max", "1048576");
  CHECK(kernel.limit() == 20 * mib);
  CHECK(machine > 20 * mib);
}

TEST_CASE("version 1: the group of the memory controller counts, and no other") {
  const Kernel kernel("9:cpu,cpuacct:/a\n8:memory:/b\n1:name=systemd:/a\n0::/a");
  kernel.write("sys/fs/cgroup/memory/a/memory.limit_in_bytes", "1048576");
  kernel.write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
  kernel.write("sys/fs/cgroup/memory/b/memory.limit_in_bytes", "31457280");
  CHECK(kernel.limit() == 30 * mib);
}

TEST_CASE("in a container the own group lies at the root of the mount, whatever path the host gives it") {
  const Kernel second("0::/");
  second.write("sys/fs/cgroup/memory.max", "268435456");
  CHECK(second.limit() == 256 * mib);
  const Kernel first("4:memory:/kubepods/burstable/pod7/abc");
  first.write("sys/fs/cgroup/memory/memory.limit_in_bytes", "268435456");
  CHECK(first.limit() == 256 * mib);
}

TEST_CASE("without a readable control group the machine's memory counts") {
  const Kernel kernel("nonsense\n:\n::\n0::");
  CHECK(kernel.limit() >= 64 * mib);
  CHECK(find_memory_limit("/nowhere") == kernel.limit());
}

TEST_CASE("S141: a growing index is full before it takes what modest connections hold") {
  const MemoryBudget budget = share_memory(256 * mib);
  const auto grow = [&](std::size_t held_bytes) {
    MemoryDivision division = divide_memory(budget, {}, 0, held_bytes);
    std::size_t index = 0;
    for (; index < division.index_bytes_max; index += mib)
      division = divide_memory(budget, division, index, held_bytes);
    CHECK(held_bytes <= budget.connections.limit(division.pool_bytes) / 16 * 13);
    CHECK(index + division.pool_bytes <= budget.index_bytes + budget.pool_bytes_min + mib);
    return division;
  };
  CHECK(grow(40 * mib).index_bytes_max == budget.index_bytes);
  const MemoryDivision crowded = grow(80 * mib);
  CHECK(crowded.index_bytes_max < budget.index_bytes / 2);
  CHECK(divide_memory(budget, crowded, crowded.index_bytes_max, 0).index_bytes_max == budget.index_bytes);
  // What the other members have taken is applied all the same.
  const MemoryDivision overrun = divide_memory(budget, crowded, budget.index_bytes, 80 * mib);
  CHECK(overrun.pool_bytes == budget.pool_bytes_min);
  CHECK(overrun.index_bytes_max == crowded.index_bytes_max);
}

TEST_CASE("S141: connections alone do not fill the index") {
  const MemoryBudget budget = share_memory(256 * mib);
  for (const std::size_t index : {0 * mib, 40 * mib, 80 * mib}) {
    MemoryDivision division = divide_memory(budget, {}, index, 0);
    for (int look = 0; look < 10; ++look)
      division = divide_memory(budget, division, index, budget.connections.limit(division.pool_bytes));
    CHECK(division.index_bytes_max >= index + (budget.index_bytes - index) / 4);
  }
}
TEST_CASE("S163: at any limit of open files, connections leave room for two stores and the rest") {
  for (const std::uint64_t limit : {256, 1024, 4096, 20'000, 1'048'576}) {
    const whitewater::options::FileBudget files = whitewater::options::share_open_files(limit);
    INFO(limit);
    CHECK(files.client_connections >= limit / 2);
    CHECK(files.client_connections + 2 * files.store_files + 48 <= limit);
    CHECK(files.client_connections < files.last_descriptor);
    CHECK(files.last_descriptor + files.store_files <= limit);
  }
}
