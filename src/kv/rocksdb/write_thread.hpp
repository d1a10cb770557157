// WriteThread: runs one write at a time while the store's thread goes on: a group into RocksDB's write buffer, or a
// part of the index's image. Called on the store's thread.
#pragma once

#include <condition_variable>
#include <future>
#include <mutex>
#include <thread>

namespace whitewater::kv {

class WriteThread {
 public:
  // `name` is what `top -H` shows.
  explicit WriteThread(const char* name);
  ~WriteThread();
  WriteThread(const WriteThread&) = delete;
  WriteThread& operator=(const WriteThread&) = delete;

  // The task before it has ended.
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
