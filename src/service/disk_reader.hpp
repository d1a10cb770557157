// DiskReader reads the store's records on a small pool of threads, so that the replica's thread does not wait for the
// disk. A further thread starts only when all others are busy. The service that reads owns this object, and calls it on
// the replica's thread.
#pragma once

#include <array>
#include <memory>
#include <span>
#include <vector>

#include "kv/backend.hpp"
#include "net/worker_thread.hpp"

namespace whitewater::service {

class DiskReader {
 public:
  // `name` becomes the name of the reader's threads.
  explicit DiskReader(const char* name);

  // Runs `work` on the least busy thread of the pool and returns its result, like net::WorkerThread::run.
  template <class Work>
  net::Awaitable<std::invoke_result_t<Work&>> run(Work work) {
    const Turn turn(least_busy());
    co_return co_await turn.thread.worker.run(std::move(work));
  }
  // Preloads the records `ids` on several threads, so that the next read finds them in the page cache or, with
  // Caching::fill, in the store's own cache. `pin` comes from kv::Store::pin(), and keeps a compaction from erasing the
  // records. This function reports no errors, because the read that follows will hit the same error.
  net::Awaitable<void> load(std::shared_ptr<const kv::RecordSource> pin, std::vector<kv::RecordId> ids,
                            kv::Caching caching = kv::Caching::fill);

 private:
  static constexpr std::size_t thread_count = 4;

  struct Thread {
    explicit Thread(const char* name) : worker(name) {}
    net::WorkerThread worker;
    std::size_t turn_count = 0;
  };
  struct Turn {
    explicit Turn(Thread& chosen) : thread(chosen) { ++thread.turn_count; }
    ~Turn() { --thread.turn_count; }
    Turn(const Turn&) = delete;
    Turn& operator=(const Turn&) = delete;
    Thread& thread;
  };

  [[nodiscard]] Thread& least_busy();
  net::Awaitable<void> load_part(const kv::RecordSource* source, std::span<const kv::RecordId> ids,
                                 kv::Caching caching);

  std::array<std::unique_ptr<Thread>, thread_count> threads_;
};

}  // namespace whitewater::service
