#include "server/log_queue.hpp"

#include <condition_variable>
#include <deque>
#include <mutex>
#include <utility>

#include "base/detached_thread.hpp"

namespace whitewater::server {

struct LogQueue::Shared {
  void work() {
    std::unique_lock lock(mutex);
    while (true) {
      changed.wait(lock, [this] { return is_closed || !lines.empty(); });
      if (is_closed) return;
      const std::string line = take();
      const std::uint64_t gap = std::exchange(untold, 0);
      is_writing = true;
      lock.unlock();
      const bool is_told = gap == 0 || write(tell_dropped(gap));
      const bool is_written = write(line);
      lock.lock();
      is_writing = false;
      if (!is_told) untold += gap;
      if (!is_written) drop();
      if (lines.empty()) changed.notify_all();
    }
  }
  std::string take() {
    std::string line = std::move(lines.front());
    lines.pop_front();
    bytes -= line.size();
    return line;
  }
  void drop() {
    ++dropped;
    ++untold;
  }

  std::function<bool(const std::string&)> write;
  std::function<std::string(std::uint64_t)> tell_dropped;
  std::mutex mutex{};
  std::condition_variable changed{};
  std::deque<std::string> lines{};
  std::size_t bytes = 0;
  std::uint64_t dropped = 0;
  std::uint64_t untold = 0;  // The number of dropped lines that have not been reported in the output yet.
  bool is_writing = false;
  bool is_closed = false;
};

LogQueue::LogQueue(std::function<bool(const std::string&)> write,
                   std::function<std::string(std::uint64_t)> tell_dropped)
    : shared_(std::make_shared<Shared>()) {
  shared_->write = std::move(write);
  shared_->tell_dropped = std::move(tell_dropped);
  base::start_detached("log-lines", [shared = shared_] { shared->work(); });
}

LogQueue::~LogQueue() {
  const std::lock_guard lock(shared_->mutex);
  shared_->is_closed = true;
  shared_->changed.notify_all();
}

void LogQueue::push(std::string line) {
  const std::lock_guard lock(shared_->mutex);
  while (shared_->bytes + line.size() > bytes_max && !shared_->lines.empty()) {
    shared_->drop();
    (void)shared_->take();
  }
  shared_->bytes += line.size();
  shared_->lines.push_back(std::move(line));
  shared_->changed.notify_all();
}

bool LogQueue::flush(base::Duration limit) {
  std::unique_lock lock(shared_->mutex);
  return shared_->changed.wait_for(lock, limit, [this] { return shared_->lines.empty() && !shared_->is_writing; });
}

std::uint64_t LogQueue::dropped_lines() const {
  const std::lock_guard lock(shared_->mutex);
  return shared_->dropped;
}

}  // namespace whitewater::server
