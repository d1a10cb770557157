// WriteThread runs one write at a time in the background, while the store's thread continues. A write either inserts a
// batch into RocksDB's memtable or saves a part of the index image. Its methods are called on the store's thread.
#pragma once

#include <condition_variable>
#include <future>
#include <mutex>
#include <thread>

namespace whitewater::kv {

class WriteThread {
 public:
  // `name` is the thread's name, as `top -H` shows it.
  explicit WriteThread(const char* name);
  ~WriteThread();
  WriteThread(const WriteThread&) = delete;
  WriteThread& operator=(const WriteThread&) = delete;

  // Starts `task` on the thread. The previous task must have finished.
  [[nodiscard]] std::future<void> begin(std::packaged_task<void()> task);

 private:
  void work();

  std::mutex mutex_;
  std::condition_variable wake_;
  std::packaged_task<void()> task_;
  bool is_stopping_ = false;
  std::thread thread_;
};

}  // namespace whitewater::kv
