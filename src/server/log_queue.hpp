// LogQueue: the lines on their way to one output, and the thread that writes them. An output may stand still: a full pipe, a
// hanging mount. Whoever logs never waits for it; lines that do not fit are dropped and counted. Owned by the ProcessLogSink; any thread.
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

  // Both run on the queue's thread, which outlives the queue if its output stands still. `write` says whether the line has arrived.
  // `tell_dropped` makes the line that stands in the place of so many.
  LogQueue(std::function<bool(const std::string& line)> write,
           std::function<std::string(std::uint64_t lines)> tell_dropped);
  ~LogQueue();
  LogQueue(const LogQueue&) = delete;
  LogQueue& operator=(const LogQueue&) = delete;

  // The oldest lines make room, so those that tell why the process ends always stay.
  void push(std::string line);
  // Waits until all lines are written. False: not within `limit`.
  bool flush(base::Duration limit);
  [[nodiscard]] std::uint64_t dropped_lines() const;

 private:
  struct Shared;
  std::shared_ptr<Shared> shared_;
};

}  // namespace whitewater::server
