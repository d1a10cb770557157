// LogQueue buffers the log lines for one output, and writes them on its own thread. An output may stall, for example on
// a full pipe or a hanging mount. Code that logs never waits for it, because lines that do not fit are dropped and
// counted. The ProcessLogSink owns the queue, and any thread may use it.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "base/time.hpp"

namespace whitewater::server {

class LogQueue {
 public:
  static constexpr std::size_t bytes_max = 1UL << 20;

  // `write` writes one line, and returns whether it succeeded. `tell_dropped` returns the message that reports a number
  // of dropped lines. Both callbacks run on the queue's thread, which outlives the queue if the output is stalled.
  LogQueue(std::function<bool(const std::string& line)> write,
           std::function<std::string(std::uint64_t lines)> tell_dropped);
  ~LogQueue();
  LogQueue(const LogQueue&) = delete;
  LogQueue& operator=(const LogQueue&) = delete;

  // Queues a line. If the queue is full, the oldest lines are dropped, so that the final lines that explain why the
  // process exits are always kept.
  void push(std::string line);
  // Waits until all lines are written. Returns false if that takes longer than `limit`.
  bool flush(base::Duration limit);
  [[nodiscard]] std::uint64_t dropped_lines() const;

 private:
  struct Shared;
  std::shared_ptr<Shared> shared_;
};

}  // namespace whitewater::server
