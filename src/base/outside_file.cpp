#include "base/outside_file.hpp"

#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <optional>

#include "base/detached_thread.hpp"
#include "base/small_file.hpp"

namespace whitewater::base {
namespace {

using Clock = std::chrono::steady_clock;

constexpr Duration hanging_after = seconds(5);

// A pool of threads that read files. A hung thread cannot be stopped, so the threads are detached and the pool is never
// destroyed. Each path has at most one read in progress, which bounds the number of threads.
class Readers {
 public:
  FileText read(const std::string& path, Duration patience, std::function<FileText()> read) {
    std::unique_lock lock(mutex_);
    File& file = files_[path];
    if (!file.asked_at) ask(file, std::move(read));
    const Clock::time_point asked_at = *file.asked_at;
    const auto is_answered = [&] { return file.asked_at != asked_at; };
    const bool is_late = !answered_.wait_until(lock, asked_at + (file.last ? patience : hanging_after), is_answered);
    FileText result = file.last.value_or(FileText());
    if (is_late && Clock::now() - asked_at >= hanging_after) result.problem = "it does not answer: its mount hangs";
    return result;
  }

 private:
  struct File {
    std::optional<FileText> last;
    std::optional<Clock::time_point> asked_at;  // The start time of the read in progress, or nullopt if there is none.
  };
  struct Job {
    File* file;
    std::function<FileText()> read;
  };

  void ask(File& file, std::function<FileText()> read) {
    if (idle_threads_ == 0) {
      start_detached("outside-files", [this] { work(); });
    } else {
      --idle_threads_;
    }
    file.asked_at = Clock::now();
    jobs_.push_back({&file, std::move(read)});
    asked_.notify_one();
  }

  [[noreturn]] void work() {
    std::unique_lock lock(mutex_);
    while (true) {
      asked_.wait(lock, [this] { return !jobs_.empty(); });
      const Job job = std::move(jobs_.front());
      jobs_.pop_front();
      lock.unlock();
      FileText text = job.read();
      lock.lock();
      *job.file = {std::move(text), std::nullopt};
      ++idle_threads_;
      answered_.notify_all();
    }
  }

  std::mutex mutex_;
  std::condition_variable asked_;
  std::condition_variable answered_;
  std::map<std::string, File> files_;
  std::deque<Job> jobs_;
  std::size_t idle_threads_ = 0;  // The number of idle threads that no queued job has claimed yet.
};

}  // namespace

FileText read_outside(const std::string& path, Duration patience, std::function<FileText()> read) {
  static auto* const readers = new Readers;
  return readers->read(path, patience, std::move(read));
}

FileText read_outside_file(const std::string& path, std::size_t bytes_max, Duration patience) {
  return read_outside(path, patience, [path, bytes_max] { return read_small_file(path, bytes_max); });
}

}  // namespace whitewater::base
