// DiskReader: reads records of the store on a few threads of its own, so that the replica's thread does not wait for the disk.
// A thread begins when all others are busy. Owned by the service that reads; the replica's thread.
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
  // `name` is that of its threads.
  explicit DiskReader(const char* name);

  // Like net::WorkerThread::run, on the thread that has the least to do.
  template <class Work>
  net::Awaitable<std::invoke_result_t<Work&>> run(Work work) {
    const Turn turn(least_busy());
    co_return co_await turn.thread.worker.run(std::move(work));
  }
  // Reads these records on several threads, so that the next read finds them in the page cache, or with Caching::fill
  // in the store's own. `pin` comes from kv::Store::pin(), and keeps a compaction from erasing them.
  // It reports no failure, because the read that follows meets the same one.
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
