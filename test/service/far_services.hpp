// Services on a thread of their own. The test's thread is their network thread.
#pragma once

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <future>
#include <thread>

#include "service/remote/boundary.hpp"
#include "service/solo_services.hpp"

namespace whitewater::service::test {

class FarServices {
 public:
  explicit FarServices(net::Executor network, KvOptions kv = {})
      : solo_(reactor_.get_executor(), kv),
        to_replica_(std::make_shared<net::Mailbox>(network, reactor_.get_executor())),
        to_network_(std::make_shared<net::Mailbox>(reactor_.get_executor(), network)),
        boundary_({network, watchdog, *to_replica_, bodies}, {solo_.services.boundary(), solo_.tasks, *to_network_},
                  solo_.answers) {
    solo_.tasks.spawn(net::sleep_for(base::seconds(3600)));
    boost::asio::co_spawn(reactor_.get_executor(), solo_.tasks.join(), [](const std::exception_ptr& failure) {
      if (failure) std::rethrow_exception(failure);
    });
    thread_ = std::thread([this] { reactor_.run(); });
  }
  ~FarServices() {
    boost::asio::post(reactor_, [this] { solo_.tasks.cancel(); });
    thread_.join();
    to_replica_->close();
    to_network_->close();
  }
  FarServices(const FarServices&) = delete;
  FarServices& operator=(const FarServices&) = delete;

  [[nodiscard]] Boundary& boundary() { return boundary_; }
  // Runs `work` on the services' thread, and waits for its result.
  auto ask(auto work) {
    std::packaged_task<decltype(work(solo_))()> task([&] { return work(solo_); });
    auto result = task.get_future();
    boost::asio::post(reactor_, [own = std::move(task)]() mutable { own(); });
    return result.get();
  }

  net::Watchdog watchdog;
  net::MemoryShare bodies;

 private:
  net::IoContext reactor_{1};
  SoloServices solo_;
  std::shared_ptr<net::Mailbox> to_replica_;
  std::shared_ptr<net::Mailbox> to_network_;
  RemoteBoundary boundary_;
  std::thread thread_;
};

}  // namespace whitewater::service::test
