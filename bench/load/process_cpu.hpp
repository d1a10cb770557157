// ProcessCpu: the CPU time that another process of this machine takes from now on, in all and by thread. The load reads
// it while none of its requests is under way, so that time and requests belong together exactly.
#pragma once

#include <sys/types.h>

#include <map>
#include <string>

#include "load/statistics.hpp"

namespace whitewater::bench {

class ProcessCpu {
 public:
  explicit ProcessCpu(pid_t pid);  // throws std::runtime_error when there is no such process

  [[nodiscard]] ServerCpu used() const;  // throws when it has ended

 private:
  struct Thread {
    std::string name;
    base::Duration time{0};
  };
  struct Reading {
    base::Duration time{0};                 // with that of threads that have ended
    std::map<std::string, Thread> threads;  // by ID
  };
  [[nodiscard]] Reading read() const;

  pid_t pid_;
  Reading start_;
};

}  // namespace whitewater::bench
