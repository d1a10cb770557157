#include "kv/rocksdb/write_thread.hpp"

#include <pthread.h>

#include <utility>

#include "base/assert.hpp"

namespace whitewater::kv {

WriteThread::WriteThread(const char* name) : thread_([this] { work(); }) {
  ::pthread_setname_np(thread_.native_handle(), name);
}

WriteThread::~WriteThread() {
  {
    const std::scoped_lock lock(mutex_);
    is_stopping_ = true;
  }
  wake_.notify_one();
  thread_.join();
}

std::future<void> WriteThread::begin(std::packaged_task<void()> task) {
  std::future<void> end = task.get_future();
  {
    const std::scoped_lock lock(mutex_);
    WW_ASSERT(!task_.valid());
    task_ = std::move(task);
  }
  wake_.notify_one();
  return end;
}

void WriteThread::work() {
  std::unique_lock lock(mutex_);
  for (;;) {
    wake_.wait(lock, [this] { return is_stopping_ || task_.valid(); });
    if (!task_.valid()) return;
    std::packaged_task<void()> task = std::move(task_);
    lock.unlock();
    task();
    lock.lock();
  }
}

}  // namespace whitewater::kv
