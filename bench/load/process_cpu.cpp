#include "load/process_cpu.hpp"

#include <ctime>
#include <filesystem>
#include <fstream>
#include <stdexcept>

namespace whitewater::bench {

ProcessCpu::ProcessCpu(pid_t pid) : pid_(pid), start_(read()) {}

ProcessCpu::Reading ProcessCpu::read() const {
  const std::string pid = std::to_string(pid_);
  Reading reading;
  std::error_code error;
  for (const auto& task : std::filesystem::directory_iterator("/proc/" + pid + "/task", error)) {
    Thread thread;
    std::int64_t time_ns = 0;
    std::ifstream name(task.path() / "comm");
    std::ifstream schedule(task.path() / "schedstat");
    if (!std::getline(name, thread.name) || !(schedule >> time_ns)) continue;  // it has just ended
    thread.time = base::Duration(time_ns);
    reading.threads[task.path().filename()] = thread;
  }
  clockid_t clock{};
  timespec time{};
  if (error || ::clock_getcpuclockid(pid_, &clock) != 0 || ::clock_gettime(clock, &time) != 0) {
    throw std::runtime_error("--cpu-of " + pid + ": no such process");
  }
  reading.time = base::seconds(time.tv_sec) + base::Duration(time.tv_nsec);
  return reading;
}

ServerCpu ProcessCpu::used() const {
  const Reading end = read();
  ServerCpu cpu{.pid = pid_, .seconds = seconds_of(end.time - start_.time)};
  for (const auto& [id, thread] : end.threads) {
    const auto before = start_.threads.find(id);
    const double seconds = seconds_of(before == start_.threads.end() ? thread.time : thread.time - before->second.time);
    (id == std::to_string(pid_) ? cpu.main_thread_seconds : cpu.thread_seconds[thread.name]) += seconds;
  }
  return cpu;
}

}  // namespace whitewater::bench
