// ThreadExecutor does the log's I/O with blocking calls, in `writes_in_flight_max` writer threads and one reader
// thread. It implements two strategies:
// - `thread` uses O_DIRECT and pwritev2 with RWF_DSYNC. The writing thread does the flush itself and does not wait for
//   a kernel worker.
// - `buffered` uses pwrite and then fdatasync, and each thread opens the files for itself.
//
// RaftLog owns the executor, and calls submit and reap from one thread.
#pragma once

#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <thread>
#include <vector>

#include "log/executor.hpp"

namespace whitewater::log {

class ThreadExecutor final : public LogExecutor {
 public:
  // `strategy` must be Strategy::thread or Strategy::buffered.
  ThreadExecutor(const ExecutorSetup& setup, Strategy strategy);
  ~ThreadExecutor() override;
  ThreadExecutor(const ThreadExecutor&) = delete;
  ThreadExecutor& operator=(const ThreadExecutor&) = delete;

  void submit(const WriteOp& op) override;
  void submit(const ReadOp& op) override;
  void reap(std::vector<Completion>& out) override;
  void set_file(Slot slot, int fd) override;
  [[nodiscard]] std::size_t in_flight() const override { return in_flight_; }
  [[nodiscard]] Strategy strategy() const override { return strategy_; }

 private:
  struct Write {
    WriteOp op;
    int fd;
    std::uint64_t replacements;
  };
  struct Read {
    ReadOp op;
    int fd;
  };
  struct OwnFiles {
    // A writer thread's own descriptors, keyed by the log's descriptor for the same file.
    std::map<int, UniqueFd> by_fd;
    // The value of ThreadExecutor::replacements_ when the descriptors in `by_fd` were opened. If that counter has
    // changed, a segment file was replaced, and the descriptors must be reopened.
    std::uint64_t replacements = 0;
  };
  void write_loop();
  void read_loop();
  [[nodiscard]] std::int64_t do_write(const Write& write, OwnFiles& own_files) const;
  [[nodiscard]] static std::int64_t write_and_sync(const Write& write, OwnFiles& own_files);
  [[nodiscard]] static std::int64_t do_read(const Read& read);
  void finish(Completion completion);

  const Strategy strategy_;
  const int completion_fd_;
  std::vector<int> files_;
  std::uint64_t replacements_ = 0;  // The number of times that a segment file has been replaced.
  // The number of operations that were submitted and not yet reaped. Only the owner's thread uses it.
  std::size_t in_flight_ = 0;

  std::mutex mutex_;
  std::condition_variable write_wake_;
  std::condition_variable read_wake_;
  std::deque<Write> writes_;
  std::deque<Read> reads_;
  std::vector<Completion> done_;
  bool stopping_ = false;
  std::vector<std::thread> threads_;
};

}  // namespace whitewater::log
