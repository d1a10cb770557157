// Readers: runs the reads of the store that other members and the comparison ask for, beside the reactor and behind the
// clients. The replica's thread.
#pragma once

#include <list>

#include "net/worker_thread.hpp"
#include "repair/donor.hpp"

namespace whitewater::server {

class Readers {
 public:
  net::Awaitable<repair::StoreRead> run(repair::StoreRead read) {
    // A read has to end on this thread, also when the coroutine is cancelled while it runs.
    const auto place = running_.insert(running_.end(), std::move(read));
    co_await thread_.run([running = &*place] { running->run(); });
    repair::StoreRead done = std::move(*place);
    running_.erase(place);
    co_return done;
  }

 private:
  std::list<repair::StoreRead> running_;
  net::WorkerThread thread_{"repair-read", net::WorkerThread::Priority::low};
};

}  // namespace whitewater::server
