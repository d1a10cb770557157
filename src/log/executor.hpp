// LogExecutor: does the planner's writes and the reads of old entries on the kernel, and reports completions through an
// eventfd. One is owned by RaftLog and called from its thread; an implementation may have threads of its own. It
// neither orders nor writes twice: a completion carries the error or the byte count, and judging it is RaftLog's
// business.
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

// Whole blocks into `to`.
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
  std::int64_t result = 0;  // bytes, or a negative errno
};

class LogExecutor {
 public:
  virtual ~LogExecutor() = default;  // waits for what is in flight
  virtual void submit(const WriteOp& op) = 0;
  virtual void submit(const ReadOp& op) = 0;
  // Moves completions to the end of `out`.
  virtual void reap(std::vector<Completion>& out) = 0;
  // Hands over again what the kernel had no memory to take. `reap` does it too, but after a shortage there may be no
  // completion to reap: call it now and then.
  virtual void submit_again() {}
  // For the next slot, or in the place of a file to which no write is in flight.
  virtual void set_file(Slot slot, int fd) = 0;
  [[nodiscard]] virtual std::size_t in_flight() const = 0;
  [[nodiscard]] virtual Strategy strategy() const = 0;
};

// `files[slot]` stay open until they are replaced and no read uses them; -1: lost. `completion_fd` is an eventfd that it signals.
struct ExecutorSetup {
  std::vector<int> files;
  std::uint32_t files_max = 0;  // how many there can ever be
  int completion_fd = -1;
  std::uint32_t writes_in_flight_max = 4;
};

}  // namespace whitewater::log
