// LogExecutor submits the planner's writes, and reads of old entries, to the kernel, and signals completions through an
// eventfd. RaftLog owns it and calls it from one thread, but an implementation may have threads of its own. An executor
// does not order writes and never repeats one. Each completion carries an error or a byte count, which RaftLog
// evaluates.
#pragma once

#include <unistd.h>

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/unique_fd.hpp"
#include "log/buffer_pool.hpp"
#include "log/strategy.hpp"
#include "log/types.hpp"

namespace whitewater::log {

using base::UniqueFd;

[[nodiscard]] std::string_view describe(Strategy strategy);

// A request to read complete blocks of a segment file into the buffer `to`.
struct ReadOp {
  std::uint64_t id = 0;
  Slot slot = 0;
  std::uint32_t offset_bytes = 0;
  std::uint32_t size_bytes = 0;
  char* to = nullptr;
};

struct Completion {
  std::uint64_t id = 0;
  bool is_read = false;
  std::int64_t result = 0;  // The number of bytes transferred, or a negative errno.
};

class LogExecutor {
 public:
  virtual ~LogExecutor() = default;  // Waits for the operations in flight.
  virtual void submit(const WriteOp& op) = 0;
  virtual void submit(const ReadOp& op) = 0;
  // Appends the available completions to `out`.
  virtual void reap(std::vector<Completion>& out) = 0;
  // Resubmits the operations that the kernel rejected for lack of memory. reap() does this too, but after such a
  // rejection there may be no completion that triggers reap(), so call this function periodically.
  virtual void submit_again() {}
  // Sets the file descriptor of a segment file. `slot` is either the next new slot, or an existing slot to which no
  // write is in flight.
  virtual void set_file(Slot slot, int fd) = 0;
  [[nodiscard]] virtual std::size_t in_flight() const = 0;
  [[nodiscard]] virtual Strategy strategy() const = 0;
};

// The parameters of a LogExecutor. `files[slot]` is the descriptor of a segment file, or -1 if the file is lost. The
// caller must keep each descriptor open until set_file() has set another one for its slot and no read uses it.
// `completion_fd` is an eventfd on which the executor signals completions.
struct ExecutorSetup {
  std::vector<int> files;
  std::uint32_t files_max = 0;  // The upper bound on the number of segment files.
  int completion_fd = -1;
  std::uint32_t writes_in_flight_max = 4;
};

}  // namespace whitewater::log
