#include "log/thread_executor.hpp"

#include <fcntl.h>
#include <pthread.h>
#include <sys/eventfd.h>
#include <sys/uio.h>

#include <cerrno>
#include <string>

#include "base/assert.hpp"

namespace whitewater::log {

ThreadExecutor::ThreadExecutor(const ExecutorSetup& setup, Strategy strategy)
    : strategy_(strategy), completion_fd_(setup.completion_fd), files_(setup.files) {
  WW_ASSERT(strategy == Strategy::thread || strategy == Strategy::buffered);
  WW_ASSERT(setup.writes_in_flight_max >= 1);
  for (std::uint32_t i = 0; i < setup.writes_in_flight_max; ++i) {
    threads_.emplace_back([this] { write_loop(); });
    pthread_setname_np(threads_.back().native_handle(), "log-write");
  }
  threads_.emplace_back([this] { read_loop(); });
  pthread_setname_np(threads_.back().native_handle(), "log-read");
}

// Finishes all submitted operations before it returns, because a write may already be partly on disk.
ThreadExecutor::~ThreadExecutor() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  write_wake_.notify_all();
  read_wake_.notify_all();
  for (auto& thread : threads_) thread.join();
}

void ThreadExecutor::submit(const WriteOp& op) {
  {
    const std::lock_guard lock(mutex_);
    writes_.push_back({op, files_.at(op.slot), replacements_});
  }
  ++in_flight_;
  write_wake_.notify_one();
}

void ThreadExecutor::submit(const ReadOp& op) {
  {
    const std::lock_guard lock(mutex_);
    reads_.push_back({op, files_.at(op.slot)});
  }
  ++in_flight_;
  read_wake_.notify_one();
}

void ThreadExecutor::reap(std::vector<Completion>& out) {
  const std::lock_guard lock(mutex_);
  WW_ASSERT(done_.size() <= in_flight_);
  in_flight_ -= done_.size();
  out.insert(out.end(), done_.begin(), done_.end());
  done_.clear();
}

void ThreadExecutor::set_file(Slot slot, int fd) {
  const std::lock_guard lock(mutex_);
  WW_ASSERT(slot <= files_.size());
  if (slot == files_.size()) return files_.push_back(fd);
  files_[slot] = fd;
  ++replacements_;
}

void ThreadExecutor::write_loop() {
  OwnFiles own_files;
  std::unique_lock lock(mutex_);
  for (;;) {
    write_wake_.wait(lock, [this] { return stopping_ || !writes_.empty(); });
    if (writes_.empty()) return;
    const Write write = writes_.front();
    writes_.pop_front();
    lock.unlock();
    const Completion completion{write.op.id, false, do_write(write, own_files)};
    finish(completion);
    lock.lock();
  }
}

void ThreadExecutor::read_loop() {
  std::unique_lock lock(mutex_);
  for (;;) {
    read_wake_.wait(lock, [this] { return stopping_ || !reads_.empty(); });
    if (reads_.empty()) return;
    const Read read = reads_.front();
    reads_.pop_front();
    lock.unlock();
    const Completion completion{read.op.id, true, do_read(read)};
    finish(completion);
    lock.lock();
  }
}

std::int64_t ThreadExecutor::do_write(const Write& write, OwnFiles& own_files) const {
  if (strategy_ == Strategy::buffered) return write_and_sync(write, own_files);
  const iovec part{const_cast<char*>(write.op.bytes.data()), write.op.bytes.size()};
  const auto written = ::pwritev2(write.fd, &part, 1, static_cast<off_t>(write.op.offset_bytes), RWF_DSYNC);
  return written < 0 ? -errno : written;
}

// Writes and syncs through a descriptor that this thread has opened for itself. Linux reports a failed write-back only
// once per open file description, to the first sync, and marks the page as clean. If the threads shared a description,
// the sync of another batch could consume the error, and this batch would wrongly count as durable.
std::int64_t ThreadExecutor::write_and_sync(const Write& write, OwnFiles& own_files) {
  if (std::exchange(own_files.replacements, write.replacements) != write.replacements) own_files.by_fd.clear();
  UniqueFd& file = own_files.by_fd[write.fd];
  if (!file.is_open()) {
    const int flags = ::fcntl(write.fd, F_GETFL) & (O_ACCMODE | O_DIRECT);
    file = UniqueFd(::open(("/proc/self/fd/" + std::to_string(write.fd)).c_str(), flags | O_CLOEXEC));
  }
  if (!file.is_open()) return -errno;
  const auto written =
      ::pwrite(file.get(), write.op.bytes.data(), write.op.bytes.size(), static_cast<off_t>(write.op.offset_bytes));
  if (written < 0 || ::fdatasync(file.get()) != 0) return -errno;
  return written;
}

std::int64_t ThreadExecutor::do_read(const Read& read) {
  const auto got = ::pread(read.fd, read.op.to, read.op.size_bytes, static_cast<off_t>(read.op.offset_bytes));
  return got < 0 ? -errno : got;
}

void ThreadExecutor::finish(Completion completion) {
  {
    const std::lock_guard lock(mutex_);
    done_.push_back(completion);
  }
  // This write cannot fail by overflowing the eventfd's counter, because RaftLog resets the counter in every poll.
  (void)::eventfd_write(completion_fd_, 1);
}

}  // namespace whitewater::log
